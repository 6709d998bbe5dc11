// The cluster's status, as GET /v1/cluster/status reports it.
import { requestJson } from './api.js';
import { isBalanced, widestView } from './servers.js';
import { State } from './state.js';

/**
 * @typedef {object} Status
 * @property {string | null} clusterId
 * @property {string} node the node that answered
 * @property {string} time
 * @property {string | null} leader
 * @property {string} [noLeader] why there is no leader
 * @property {number} epoch
 * @property {{voters: number, observers: number, needed: number, reachable: number}} quorum
 * @property {number} failureTolerance negative if the healthy voters are not a majority
 * @property {string} [writesRejected] why the leader rejects writes that need space
 * @property {Member[]} members
 * @property {Alarm[]} alarms
 * @property {Backups} [backup] absent if no member that answers schedules backups
 */

/**
 * @typedef {object} Backups
 * @property {string} destination
 * @property {string} schedule
 * @property {boolean} encrypted
 * @property {boolean} running
 * @property {string} [nextAt]
 * @property {string} [failure] why the last attempt failed
 * @property {{name: string, time: string, revision: number, bytes: number}} [last] the last success
 */

/**
 * @typedef {object} Member only a reporting member has the fields from `role` on
 * @property {string} id
 * @property {boolean} voter
 * @property {string} address
 * @property {string | null} url
 * @property {'reporting' | 'no-report' | 'unreachable'} state `no-report` if the leader reaches it, but not this node
 * @property {boolean} [reachedByLeader]
 * @property {string} [detail]
 * @property {number} [lag]
 * @property {string} [role]
 * @property {number} [epoch]
 * @property {string} [notReady]
 * @property {string} [fault] why this voter does not count towards the tolerance
 * @property {string} [slow] for how long this leader has been slow, and why it stays
 * @property {string} [version]
 * @property {string} [startedAt]
 * @property {{freeBytes: number, totalBytes: number, usedBytes: number, low: boolean}} [disk]
 * @property {Link[]} [links]
 * @property {Counters} [requests]
 */

/** @typedef {{to: string, state: 'up' | 'silent' | 'down', detail?: string, relay?: string}} Link */
/** @typedef {{node: string, code: string, detail: string, remedy: string, runbook?: string}} Alarm */
/** @typedef {{count: number, sumMs: number, buckets: {leMs: number, count: number}[]}} Latency buckets are cumulative */
/** @typedef {{atMs: number, total: number, failed: number, latency: Latency}} Counters */

/** The other members' consoles, as last reported. They are needed once this node is gone. */
export const neighbours = new State(/** @type {{id: string, url: string}[]} */ ([]));

/** The status that the page Cluster shows, for its dialogs. It is undefined while the page cannot confirm it. */
export const currentStatus = new State(/** @type {Status | undefined} */ (undefined));

const widest = widestView((/** @type {Status} */ { members }) => members.filter(({ state }) => state === 'unreachable').length);

/** @param {AbortSignal} signal */
export async function fetchStatus(signal) {
    const status = withBrokenLinks(await widest(() => requestJson('v1/cluster/status', { signal })));
    neighbours.set(status.members.flatMap((member) => {
        const url = consoleUrl(member);
        return url && member.state !== 'unreachable' && !isThisNode(member, status) ? [{ id: member.id, url }] : [];
    }));
    return status;
}

/**
 * If the leader reaches a member that does not answer this node, the fault is with their link, and not with the member.
 *
 * @param {Status} status is changed
 */
function withBrokenLinks(status) {
    const links = status.members.find(({ id }) => id === status.node)?.links;
    for (const member of status.members.filter(({ reachedByLeader }) => reachedByLeader)) {
        member.state = 'no-report';
        member.detail = `The leader reaches it, but ${status.node} does not. ${member.detail}`;
        const link = links?.find(({ to }) => to === member.id);
        if (!link) {
            links?.push({ to: member.id, state: 'silent' });
        } else if (link.state === 'up') {
            link.state = 'silent';
        }
    }
    return status;
}

/**
 * Behind a load balancer, no member is the console's own.
 *
 * @param {Member} member
 * @param {Status} status
 */
export function isThisNode({ id }, { node }) {
    return id === node && !isBalanced();
}

/**
 * @param {Member} member
 * @returns {string | undefined} always an HTTP URL, so it is safe in a link
 */
export function consoleUrl({ url }) {
    return url !== null && /^https?:\/\//.test(url) ? `${url}/ui/` : undefined;
}
