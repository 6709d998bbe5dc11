// Past elections, as GET /v1/cluster/elections reports them.
import { requestJson } from '../core/api.js';
import { widestView } from '../core/servers.js';

/**
 * @typedef {object} History
 * @property {string} node
 * @property {string} time
 * @property {string} [recordsSince] the start of the oldest record
 * @property {boolean} more
 * @property {{node: string, detail: string}[]} silent members whose records are missing
 * @property {Election[]} items newest first
 */

/**
 * @typedef {object} Election
 * @property {string} id
 * @property {'election' | 'prevented'} kind
 * @property {string} startedAt
 * @property {string} [endedAt]
 * @property {boolean} over
 * @property {number} epoch
 * @property {string} [leader] the winner, or the leader that stayed
 * @property {string} [formerLeader] if the election was prevented, the leader that the candidate lost
 * @property {number} [formerEpoch]
 * @property {number} [leaderlessMs]
 * @property {string} [seenBy] the member whose times are shown
 * @property {boolean} [unconfirmed] whether other members may have had a leader in that time
 * @property {boolean} [startUnknown] whether the cluster may have lost its leader before `startedAt`
 * @property {string} [candidate] whose pre-votes failed, if the election was prevented
 * @property {number} [count] how many of them failed
 * @property {string} [cause]
 * @property {string} [reason]
 * @property {Round[]} rounds
 * @property {number} omittedRounds
 * @property {{voter: string, reason: string, detail: string, count: number}[]} refusals
 */

/**
 * @typedef {object} Round
 * @property {number} afterMs
 * @property {string} candidate
 * @property {'PRE_VOTE' | 'VOTE'} phase
 * @property {number} epoch
 * @property {string} outcome
 * @property {number} [needed]
 * @property {number} count equal rounds in a row
 * @property {'candidate' | 'voters'} source
 * @property {Answer[]} answers
 */

/** @typedef {{voter: string, answer: 'granted' | 'refused' | 'silent', reason?: string, detail?: string, late?: boolean}} Answer */

const widest = widestView((/** @type {History} */ { silent }) => silent.length);

/**
 * @param {number} limit
 * @param {AbortSignal} signal
 * @returns {Promise<History>}
 */
export function fetchElections(limit, signal) {
    return widest(() => requestJson('v1/cluster/elections', { query: { limit }, signal }));
}
