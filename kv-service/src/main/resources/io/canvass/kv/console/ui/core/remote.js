// Reads of the store, for the pages that show keys, locks and leases.
import { ApiError, request } from './api.js';
import { connection } from './session.js';
import { State } from './state.js';

const LEADER_TIMEOUT_MS = 3000;

/** Whether the node knows no leader, so that {@link read} returns its own copy, which may be out of date. */
export const leaderless = new State(false);

/**
 * Reads the latest state, or the node's own copy if no leader confirms the read in time.
 *
 * @template T
 * @param {string} path
 * @param {import('./api.js').Options['query']} query
 * @param {AbortSignal} signal
 * @returns {Promise<T & {clusterId: string}>}
 */
export async function read(path, query, signal) {
    const confirmed = leaderless.value ? undefined : await request(path, { query, signal, timeoutMs: LEADER_TIMEOUT_MS })
        .catch((error) => isUnconfirmed(error) ? undefined : Promise.reject(error));
    const { headers, bytes } = confirmed ?? await request(path, { query: { ...query, consistency: 'local' }, signal });
    leaderless.set(!confirmed && !headers.has('Kv-Leader'));
    return { ...JSON.parse(new TextDecoder().decode(bytes)), clusterId: headers.get('Kv-Cluster-Id') ?? '' };
}

/** @param {unknown} error */
function isUnconfirmed(error) {
    return error instanceof ApiError && (error.status >= 500 || error.type === 'unreachable');
}

/**
 * The last result of a read. It is read again on request, and when the node is back.
 *
 * @template T
 */
export class Remote {
    /** @type {T | undefined} */
    value;
    /** @type {unknown} why the last read failed, unless the frame already shows it */
    error;
    #load;
    #scope;
    #running = false;
    #wanted = false;

    /**
     * @param {(last: T | undefined) => Promise<T>} load
     * @param {Scope} scope
     */
    constructor(load, scope) {
        this.#load = load;
        this.#scope = scope;
        connection.onChange(() => this.refresh(), scope.signal);
        this.refresh();
    }

    /** Reads never overlap, so a result cannot replace a newer one. */
    refresh() {
        this.#wanted = true;
        if (!this.#running) {
            void this.#run();
        }
    }

    async #run() {
        this.#running = true;
        while (this.#wanted && connection.value === 'ready' && !this.#scope.signal.aborted) {
            this.#wanted = false;
            try {
                this.value = await this.#load(this.value);
                this.error = undefined;
            } catch (error) {
                const shown = error instanceof ApiError && (error.type === 'unreachable' || error.status === 401);
                this.error = shown ? undefined : error;
            }
            this.#scope.draw();
        }
        this.#running = false;
    }
}

/** @typedef {{signal: AbortSignal, draw: () => void}} Scope the lifetime of a part of a page, and how to draw the page again */

/**
 * Holds the part of a page that belongs to one ID, such as a key. Another ID ends it and creates the next.
 *
 * @template T
 */
export class Slot {
    /** @type {T | undefined} */
    content;
    /** @type {string | undefined} */
    #id;
    #end = new AbortController();
    #scope;

    /** @param {Scope} scope */
    constructor(scope) {
        this.#scope = scope;
    }

    /**
     * @param {unknown} id plain data
     * @param {(scope: Scope) => T | undefined} create
     */
    show(id, create) {
        if (JSON.stringify([id]) !== this.#id) {
            this.#id = JSON.stringify([id]);
            this.#end.abort();
            this.#end = new AbortController();
            this.content = create({ ...this.#scope, signal: AbortSignal.any([this.#scope.signal, this.#end.signal]) });
        }
        return this.content;
    }
}
