// How a member's role and links are named and drawn.

/** @typedef {import('../core/cluster.js').Status} Status */
/** @typedef {import('../core/cluster.js').Member} Member */
/** @typedef {{label: string, tone: string, icon: import('../parts/icons.js').IconName}} Look */

/** @type {Map<string, Look>} */
const ROLES = new Map([
    ['LEADER', { label: 'Leader', tone: 'info', icon: 'crown' }],
    ['FOLLOWER', { label: 'Follower', tone: 'neutral', icon: 'check' }],
    ['OBSERVER', { label: 'Observer', tone: 'neutral', icon: 'eye' }],
    ['PROSPECTIVE', { label: 'Prospective', tone: 'warn', icon: 'clock' }],
    ['CANDIDATE', { label: 'Candidate', tone: 'warn', icon: 'clock' }],
    ['UNATTACHED', { label: 'Unattached', tone: 'warn', icon: 'clock' }],
    ['VOTED', { label: 'Voted', tone: 'warn', icon: 'clock' }],
    ['RESIGNED', { label: 'Resigned', tone: 'warn', icon: 'clock' }],
    ['STARTING', { label: 'Starting', tone: 'warn', icon: 'clock' }],
    ['REMOVED', { label: 'Removed', tone: 'danger', icon: 'cross' }],
    ['HALTED', { label: 'Halted', tone: 'danger', icon: 'danger' }],
]);

/**
 * @param {Member} member
 * @param {Status} status
 * @returns {Look}
 */
export function roleOf(member, status) {
    if (member.state === 'unreachable') {
        return { label: 'Unreachable', tone: 'danger', icon: 'cross' };
    }
    // A deposed leader that hangs keeps its last report for a moment.
    if (member.role === 'LEADER' && member.id !== status.leader) {
        return { label: 'Former leader', tone: 'warn', icon: 'clock' };
    }
    const role = member.id === status.leader ? 'LEADER' : member.role;
    return ROLES.get(role ?? '') ?? { label: role ?? 'No report', tone: 'neutral', icon: 'info' };
}

/**
 * The worse of the two members' views of their link.
 *
 * @param {Member} one
 * @param {Member} other
 * @returns {'up' | 'silent' | 'down' | undefined} undefined if neither reports it
 */
export function linkBetween(one, other) {
    const views = viewsOf(one, other);
    return /** @type {const} */ (['down', 'silent', 'up']).find((state) => views.some((link) => link?.state === state));
}

/**
 * The members through which these two reach each other. Each direction has its own.
 *
 * @param {Member} one
 * @param {Member} other
 */
export function relaysBetween(one, other) {
    return [...new Set(viewsOf(one, other).flatMap((link) => link?.relay ?? []))];
}

/**
 * @param {Member} one
 * @param {Member} other
 */
function viewsOf(one, other) {
    return [one.links?.find(({ to }) => to === other.id), other.links?.find(({ to }) => to === one.id)];
}

/**
 * @template T
 * @param {T[]} items
 * @returns {[T, T][]}
 */
export function pairs(items) {
    return items.flatMap((one, index) => items.slice(index + 1).map((other) => /** @type {[T, T]} */ ([one, other])));
}
