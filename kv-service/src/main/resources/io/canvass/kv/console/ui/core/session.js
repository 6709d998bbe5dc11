// Who the user is, and whether this node answers. One request every two seconds finds out both.
import { ApiError, requestJson, requests, token } from './api.js';
import { fromArray, fromText, toArray } from './bytes.js';
import { explain, finishSignIn, renewIfDue } from './provider.js';
import { isReserved, RESERVED } from './reserved.js';
import { servers, TRIES } from './servers.js';
import { State } from './state.js';

const CHECK_EVERY_MS = 2000;
const CHECK_TIMEOUT_MS = 4000;
const INCLUDE_READ = ['report', 'propose'];

/** @typedef {'read' | 'write' | 'lock' | 'report' | 'propose' | 'monitor' | 'backup' | 'admin'} Right */
/** @typedef {{right: Right, prefix?: string, prefix64?: string} & Partial<Record<`${'key' | 'start' | 'end'}${'' | '64'}`, string>>} Grant */
/** @typedef {{principal: string, authentication: boolean, rights: Grant[]}} Identity */

/**
 * The last accepted identity. It stays when its token is revoked, so that pages keep what they show.
 *
 * @type {State<Identity>}
 */
export const identity = new State(/** @type {Identity} */ ({ principal: '', authentication: false, rights: [] }));

/** @typedef {'connecting' | 'ready' | 'gone' | 'proxy-login' | 'needs-token' | 'token-rejected'} Connection */

/** @type {State<Connection>} */
export const connection = new State(/** @type {Connection} */ ('connecting'));

/** Why the last check failed, if the console has not started yet. */
export const startFailure = new State('');

/** Where the user can sign in without a token. */
export const issuers = new State(/** @type {import('./provider.js').Issuer[]} */ ([]));

/** Why a sign-in at a provider has failed, or why the node has refused a JWT. */
export const signInFailure = new State('');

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
    if (name === undefined) {
        return grantedPrefixes(right).length > 0;
    }
    const prefix = typeof name === 'string' ? fromText(name) : fromArray(name);
    const meetsReserved = prefix !== '' && right !== 'lock' && (isReserved(prefix) || RESERVED.startsWith(prefix));
    return meetsReserved ? coversAllKeys(right) : covers(right, prefix);
}

/**
 * @param {Right} right
 * @param {import('./bytes.js').Bytes} prefix
 */
function covers(right, prefix) {
    return grantedPrefixes(right).some((granted) => prefix.startsWith(fromArray(granted)))
        || grantedRanges(right).some(({ start, end }) =>
            start <= prefix && (end === undefined || (prefix < end && !end.startsWith(prefix))));
}

/**
 * The reserved prefix is browsed with this, because a right on that prefix itself has no effect.
 *
 * @param {Right} right
 */
function coversAllKeys(right) {
    return covers(right, '') || grantedRanges(right).some(({ start, end }) => start <= '\0' && end === undefined);
}

/** @param {Right} right */
function grantedRanges(right) {
    return identity.value.rights.filter((grant) => grant.right === right).flatMap((grant) => {
        const start = binary(grant.start, grant.start64);
        return start === undefined ? [] : [{ start, end: binary(grant.end, grant.end64) }];
    });
}

/**
 * @param {Right} right
 * @returns {import('./bytes.js').Bytes[]} the keys of the rights to one key
 */
export function grantedKeys(right) {
    return identity.value.rights.filter((grant) => grant.right === right)
        .flatMap(({ key, key64 }) => binary(key, key64) ?? []);
}

/**
 * @param {Right} right
 * @returns {Uint8Array[]} an empty prefix covers everything; rights to one key or a range are left out
 */
export function grantedPrefixes(right) {
    return identity.value.rights
        .filter((grant) => grant.right === right || grant.right === 'admin'
            || (right === 'read' && INCLUDE_READ.includes(grant.right)))
        .filter((grant) => !['key', 'key64', 'start', 'start64'].some((member) => member in grant))
        .map(({ prefix, prefix64 }) => binary(prefix, prefix64) ?? '')
        .filter((prefix) => right === 'lock' || !isReserved(prefix)).map(toArray);
}

/**
 * Like `may`, for exactly one key, which a right to that key or to a range can also cover.
 *
 * @param {Right} right
 * @param {Uint8Array} bytes
 */
export function mayUseKey(right, bytes) {
    const key = fromArray(bytes);
    return isReserved(key) ? coversAllKeys(right) : covers(right, key) || grantedKeys(right).includes(key)
        || grantedRanges(right).some(({ start, end }) => start <= key && (end === undefined || key < end));
}

/**
 * Whether the right covers at least one key with this prefix.
 *
 * @param {Right} right
 * @param {import('./bytes.js').Bytes} prefix
 */
export function mayUseSomeKey(right, prefix) {
    const ranges = grantedRanges(right);
    const firstKeys = [...grantedPrefixes(right).map(fromArray), ...grantedKeys(right),
        ...ranges.map(({ start }) => start)];
    return mayUseKey(right, toArray(prefix)) || firstKeys.some((key) => key.startsWith(prefix));
}

/**
 * One character for each byte, so that strings compare as keys do.
 *
 * @param {string} [text]
 * @param {string} [base64]
 */
function binary(text, base64) {
    if (base64 !== undefined) {
        return atob(base64.replaceAll('-', '+').replaceAll('_', '/'));
    }
    return text === undefined ? undefined : String.fromCharCode(...new TextEncoder().encode(text));
}

/** Resolves when the node has accepted the user for the first time. */
export async function startSession() {
    await finishSignIn().catch((error) => signInFailure.set(explain(error)));
    // Also in a hidden tab, whose session at the provider would otherwise end.
    setInterval(() => void renewIfDue(), CHECK_EVERY_MS);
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
    const found = await whoAmI(secret);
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
    signInFailure.set('');
    identity.set(found);
    connection.set('ready');
}

async function check() {
    await renewIfDue();
    const sent = token.get();
    try {
        const found = await whoAmI(sent);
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
        } else if (answeredAt === 0) {
            startFailure.set(error instanceof Error ? error.message : String(error));
            connection.set('connecting');
        } else if (error instanceof ApiError && error.type === 'proxy-login') {
            connection.set('proxy-login');
        }
    }
}

/**
 * A node that is out of date may not know a valid token, so one refusal counts only if no other node is expected to answer.
 *
 * @param {string | null} secret
 * @returns {Promise<Identity | undefined>}
 */
async function whoAmI(secret) {
    const options = { timeoutMs: CHECK_TIMEOUT_MS, ...(secret === null ? {} : { headers: { 'Kv-Token': secret } }) };
    let refusal = '';
    for (let tries = secret === null || servers.value.length === 1 ? 1 : TRIES; tries > 0; tries--) {
        /** @type {Identity & {accepted: boolean, detail?: string, signIn?: typeof issuers.value}} */
        const answer = await requestJson('v1/auth/check', options);
        const { accepted, principal, authentication, rights } = answer;
        // Behind a load balancer, some nodes may not have the setting yet.
        issuers.set(answer.signIn ?? issuers.value);
        refusal = answer.detail ?? '';
        if (accepted) {
            return { principal, authentication, rights };
        }
    }
    if (secret !== null) {
        signInFailure.set(secret.startsWith('eyJ') ? refusal : '');
    }
    return undefined;
}
