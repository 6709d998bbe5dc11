// The API's codes in plain words. A code of a later release is shown as it is.
import { count, duration } from '../core/format.js';

/** @typedef {import('./history.js').Election} Election */

// With the default settings, a failover takes little more than a second.
const SLOW_MS = 3000;
// After this time without a leader, a node logs a warning.
const OUTAGE_MS = 10_000;

const CAUSES = new Map([
    ['STARTED', 'A node started'],
    ['LEADER_SILENT', 'The leader fell silent'],
    ['LEADER_GONE', 'The leader’s process ended'],
    ['LEADER_RESIGNED', 'The leader resigned'],
    ['TRANSFER_ORDERED', 'Leadership was transferred'],
    ['OTHER_TAKES_OVER', 'Leadership was transferred'],
    ['LEADER_LOG_STALLED', 'The leader could not write its log'],
    ['LEADER_APPLY_STALLED', 'The leader could not apply entries'],
    ['LEADER_COMMIT_STALLED', 'The leader could not commit'],
    ['LEADER_UNREACHABLE', 'The leader could not be reached'],
    ['LEADER_CANNOT_STORE', 'The leader was low on disk space'],
    ['LEADER_SLOW', 'The leader was too slow'],
    ['HIGHER_PRIORITY', 'A node with a higher priority took over'],
    ['OTHER_CAMPAIGNS', 'Another node asked for votes'],
    ['OTHER_LEADS', 'Another node became leader'],
    ['HIGHER_EPOCH', 'A node had a higher epoch'],
    ['QUORUM_LOST', 'The leader lost its majority'],
    ['DISK_STALLED', 'The leader’s disk stalled'],
    ['STORAGE_FAILED', 'The leader’s storage failed'],
    ['RESIGNED', 'The leader resigned'],
    ['REMOVED', 'The leader was removed'],
]);

const OUTCOMES = new Map([
    ['WON', 'Won'],
    ['LOST', 'Lost'],
    ['TIMED_OUT', 'No majority in time'],
    ['ENDED_BY_LEADER_CONTACT', 'Ended: the leader was heard'],
    ['HIGHER_EPOCH', 'Ended: a higher epoch exists'],
    ['GUARD_REFUSED', 'Ended: the answers were outdated'],
    ['UNSUPPORTED_VERSION', 'Skipped: a voter has no Pre-Vote'],
    ['VOTED_FOR_OTHER', 'Ended: it voted for another node'],
    ['LEADER_NAMED', 'Ended: a voter named the leader'],
    ['TRANSFER', 'Ended by a transfer'],
    ['UNKNOWN', 'Outcome not recorded'],
]);

/** @param {Election} election */
export function cause(election) {
    const { kind, cause: code, candidate, formerLeader } = election;
    if (code === 'STARTED' && election.startUnknown) {
        return 'The cause is not known';
    }
    // Here the code says how the candidate lost a leader. It says nothing about the leader that
    // served during the pre-votes.
    if (kind === 'prevented' && code !== undefined && code !== 'STARTED') {
        return `${candidate} lost contact with the ${candidate === formerLeader ? 'majority' : 'leader'}`;
    }
    return code === undefined ? 'The cause was not recorded' : (CAUSES.get(code) ?? code);
}

/** @param {import('./history.js').Round} round */
export function outcome({ outcome: code }) {
    return OUTCOMES.get(code) ?? code;
}

/**
 * @param {Election} election
 * @returns {{title: string, cost: string, tone: string, icon: import('../parts/icons.js').IconName}}
 */
export function headline(election) {
    const { kind, leader, candidate, leaderlessMs, seenBy, unconfirmed, count: attempts = 1 } = election;
    if (kind === 'prevented') {
        const cost = `${candidate} failed ${count(attempts, 'pre-vote')}`;
        return candidate === election.formerLeader
            ? { title: `${candidate}, the former leader, was cut off`, cost, tone: 'warn', icon: 'warn' }
            : { title: `Election prevented${leader ? `: ${leader} stayed leader` : ''}`,
                cost, tone: 'ok', icon: 'shield' };
    }
    const witness = unconfirmed ? `, as ${seenBy} saw it` : '';
    const cost = election.startUnknown ? 'The time without a leader is not known'
        : leaderlessMs === undefined ? '' : `${duration(leaderlessMs)} without a leader${witness}`;
    const tone = severity(election);
    if (!leader) {
        return { title: 'No leader elected yet', cost, tone, icon: 'clock' };
    }
    const title = `${tone === 'danger' ? 'Outage: ' : ''}${change(election)}`;
    return { title, cost, tone, icon: tone === 'info' ? 'crown' : tone };
}

/**
 * The time without a leader decides, because clients notice that time and not who leads afterwards.
 *
 * @param {Election} election
 * @returns {'info' | 'warn' | 'danger'}
 */
function severity(election) {
    const { leader, leaderlessMs = 0, unconfirmed } = election;
    if (leaderlessMs >= OUTAGE_MS && !unconfirmed) {
        return 'danger';
    }
    return leaderlessMs >= SLOW_MS || !leader || election.startUnknown ? 'warn' : 'info';
}

/** @param {Election} election */
function change({ leader, formerLeader, epoch, formerEpoch, seenBy, unconfirmed }) {
    if (epoch === formerEpoch) {
        return unconfirmed ? `${seenBy} heard ${leader} again` : `${leader} returned as leader`;
    }
    return !formerLeader ? `${leader} was elected`
        : formerLeader === leader ? `${leader} was elected again`
        : `${leader} took over from ${formerLeader}`;
}
