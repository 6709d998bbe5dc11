// Who the user is, and whether this node answers. One request every two seconds finds out both.
import { ApiError, requestJson, requests, token } from './api.js';
import { State } from './state.js';

const CHECK_EVERY_MS = 2000;
const CHECK_TIMEOUT_MS = 4000;

/** @typedef {'read' | 'write' | 'lock' | 'monitor' | 'backup' | 'admin'} Right */
/** @typedef {{right: Right, prefix?: string, prefix64?: string}} Grant */
/** @typedef {{node: string, principal: string, authentication: boolean, rights: Grant[]}} Identity */

/**
 * The last accepted identity. It stays when its token is revoked, so that pages keep what they show.
 *
 * @type {State<Identity>}
 */
export const identity = new State(/** @type {Identity} */ ({ node: '', principal: '', authentication: false, rights: [] }));

/** @typedef {'connecting' | 'ready' | 'gone' | 'needs-token' | 'token-rejected'} Connection */

/** @type {State<Connection>} */
export const connection = new State(/** @type {Connection} */ ('connecting'));

/** Why the last check failed, if the console has not started yet. */
export const startFailure = new State('');

let answeredAt = 0;

/** When the node last accepted the user, in epoch milliseconds. */
export function lastAnswerAt() {
    return answeredAt;
}

/**
 * @param {Right} right
 * @param {Uint8Array | string} [name] a key, lock name or prefix; without it, any prefix counts
 */
export function may(right, name) {
    const bytes = typeof name === 'string' ? new TextEncoder().encode(name) : name;
    return grantedPrefixes(right).some((prefix) => !bytes || prefix.every((byte, index) => bytes[index] === byte));
}

/**
 * @param {Right} right
 * @returns {Uint8Array[]} an empty prefix covers everything
 */
export function grantedPrefixes(right) {
    return identity.value.rights
        .filter((grant) => grant.right === right || grant.right === 'admin')
        .map(({ prefix = '', prefix64 }) => prefix64 === undefined
            ? new TextEncoder().encode(prefix)
            : Uint8Array.from(atob(prefix64.replaceAll('-', '+').replaceAll('_', '/')), (char) => char.charCodeAt(0)));
}

/** Resolves when the node has accepted the user for the first time. */
export function startSession() {
    let checking = false;
    const checkOnce = () => {
        if (!checking && !document.hidden) {
            checking = true;
            void check().finally(() => { checking = false; });
        }
    };
    requests.addEventListener('doubt', () => connection.value === 'ready' && checkOnce());
    document.addEventListener('visibilitychange', checkOnce);
    setInterval(checkOnce, CHECK_EVERY_MS);
    checkOnce();
    return new Promise((resolve) => connection.onChange(() => connection.value === 'ready' && resolve(undefined)));
}

/**
 * @param {string} secret
 * @returns {Promise<boolean>} whether the node accepted it
 */
export async function signIn(secret) {
    const found = await whoAmI({ Authorization: `Bearer ${secret}` });
    if (found) {
        token.set(secret);
        accept(found);
    }
    return found !== undefined;
}

/** Forgets the token. Loads the console again, so that none of this token's data stays in memory. */
export function signOut() {
    sessionStorage.clear();
    location.reload();
}

/** @param {Identity} found */
function accept(found) {
    answeredAt = Date.now();
    identity.set(found);
    connection.set('ready');
}

async function check() {
    const sent = token.get();
    try {
        const found = await whoAmI({});
        if (sent !== token.get()) {
            return;
        }
        if (found) {
            accept(found);
        } else if (sent !== null) {
            // Each further request with this token would be audited as a denial.
            token.clear();
            connection.set('token-rejected');
        } else if (connection.value !== 'token-rejected') {
            connection.set('needs-token');
        }
    } catch (error) {
        // Any other error, such as a rate limit, comes from a node that is running.
        if (error instanceof ApiError && ['unreachable', 'starting', 'draining'].includes(error.type)) {
            connection.set('gone');
        } else if (!identity.value.node) {
            startFailure.set(error instanceof Error ? error.message : String(error));
            connection.set('connecting');
        }
    }
}

/**
 * @param {Record<string, string>} headers
 * @returns {Promise<Identity | undefined>}
 */
async function whoAmI(headers) {
    /** @type {Identity & {accepted: boolean}} */
    const answer = await requestJson('v1/auth/check', { headers, timeoutMs: CHECK_TIMEOUT_MS });
    return answer.accepted ? answer : undefined;
}
