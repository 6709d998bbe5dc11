// One watch for the whole page. It says when to read again, and extends the list of recent changes. Each connection
// reads that list again, so a gap in the watch, or a compaction, loses nothing.
import { ApiError, requestJson, stream } from '../core/api.js';
import { fromJson, toBase64Url } from '../core/bytes.js';
import { poll } from '../core/poll.js';
import { takeTurn } from './turns.js';

const KEPT_CHANGES = 20;
// A key that is written often, such as a lock, must not hide the others.
const SEARCHED_CHANGES = 1000;
const NOTIFY_EVERY_MS = 400;
const RECONNECT_MS = 1000;
const LIST_TIMEOUT_MS = 3000;
const PROGRESS_SECONDS = 5;
// A watch carries every value. Above this rate, the page disconnects for a moment instead of reading them all.
const WINDOW_MS = 2000;
const MAX_WINDOW_CHARS = 2 * 1024 * 1024;
const EXPLAINED_ELSEWHERE = ['unreachable', 'proxy-login', 'unauthenticated'];

/** @typedef {import('./author.js').Authorship} Authorship */
/** @typedef {{key: import('../core/bytes.js').Bytes, revision: number, kind: string} & Authorship} Change */
/** @typedef {{type: string, key?: string, key64?: string, version?: number}} Changed */
/** @typedef {{event?: string, revision: number, changes?: Changed[]} & Authorship} Line */

export class Watch {
    /** @type {Change[]} newest first, and one for each key */
    changes = [];
    /** Whether changes may be missing from the list. */
    incomplete = false;
    connected = false;
    /** @type {ApiError | undefined} why the node refuses the watch */
    refusal;
    #notify;
    #turn;

    /**
     * @param {import('../core/bytes.js').Bytes} prefix
     * @param {() => void} changed called soon after a change or a new connection, and every few seconds
     * @param {AbortSignal} signal
     */
    constructor(prefix, changed, signal) {
        this.#notify = throttled(() => signal.aborted || changed());
        this.#turn = takeTurn(signal);
        poll(async () => this.polling ? this.#notify() : this.#follow(prefix, signal), {
            everyMs: RECONNECT_MS,
            signal,
            onError: (error) => {
                this.connected = false;
                this.refusal = error instanceof ApiError && !EXPLAINED_ELSEWHERE.includes(error.type) ? error : undefined;
                this.#notify();
            },
        });
    }

    /** Whether other windows have all the watches, so that this one only reads again every second. */
    get polling() {
        return !this.#turn.value;
    }

    /**
     * @param {import('../core/bytes.js').Bytes} prefix
     * @param {AbortSignal} signal
     */
    async #follow(prefix, signal) {
        const end = new AbortController();
        this.#turn.onChange(() => end.abort(), end.signal);
        document.addEventListener('visibilitychange', () => end.abort(), { signal: end.signal });
        const range = prefix ? { prefix64: toBase64Url(prefix) } : { prefix };
        /** @type {number | undefined} */
        let listed;
        try {
            const response = await stream('v1/watch', {
                // A node that is cut off ends the stream, so that a load balancer can choose another.
                query: { ...range, progress: `${PROGRESS_SECONDS}s`, 'require-leader': true },
                headers: { Accept: 'application/x-ndjson' },
                signal: AbortSignal.any([signal, end.signal]),
            });
            this.connected = true;
            this.refusal = undefined;
            this.#notify();
            for await (const json of linesOf(response, end)) {
                /** @type {Line} */
                const line = JSON.parse(json);
                if (!line.changes) {
                    listed ??= await this.#list(range, signal);
                } else if (line.revision > (listed ?? 0)) {
                    this.#record(line);
                }
                this.#notify();
            }
        } finally {
            this.incomplete ||= this.connected;
            end.abort();
        }
    }

    /**
     * The stream is already open, so no change falls between the two.
     *
     * @param {Record<string, string | undefined>} range
     * @param {AbortSignal} signal
     * @returns {Promise<number | undefined>} the list's revision; after a failure, the next progress event tries again
     */
    async #list(range, signal) {
        try {
            const options = { query: { ...range, limit: SEARCHED_CHANGES }, signal, timeoutMs: LIST_TIMEOUT_MS };
            /** @type {{revision: number, items: (Changed & Line)[], more: boolean}} */
            const { revision, items, more } = await requestJson('v1/changes', options);
            this.changes = newestOfEachKey(items.map((item) => changeOf(item, item)));
            this.incomplete = more && this.changes.length < KEPT_CHANGES;
            return revision;
        } catch {
            this.incomplete = true;
            return undefined;
        }
    }

    /** @param {Line} line */
    #record(line) {
        const added = (line.changes ?? []).slice(-KEPT_CHANGES).map((changed) => changeOf(changed, line));
        this.changes = newestOfEachKey([...added.reverse(), ...this.changes]);
    }
}

/** @param {Change[]} changes newest first */
function newestOfEachKey(changes) {
    const seen = new Set();
    return changes.filter(({ key }) => !seen.has(key) && seen.add(key)).slice(0, KEPT_CHANGES);
}

/**
 * @param {Changed} changed
 * @param {Line} line
 * @returns {Change}
 */
function changeOf({ type, key, key64, version }, { revision, author, time }) {
    const kind = type === 'delete' ? 'deleted' : version === 1 ? 'created' : 'changed';
    return { key: fromJson(key, key64), revision, kind, author, time };
}

/**
 * Ends when the lines arrive too fast or one is too long, and aborts the request when none arrives for too long.
 *
 * @param {Response} response
 * @param {AbortController} request
 */
async function* linesOf(response, request) {
    const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
    let rest = '';
    let window = { since: performance.now(), chars: 0 };
    while (reader && Math.max(window.chars, rest.length) < MAX_WINDOW_CHARS) {
        const silence = setTimeout(() => request.abort(), 3 * PROGRESS_SECONDS * 1000);
        const { value } = await reader.read().finally(() => clearTimeout(silence));
        if (value === undefined) {
            return;
        }
        if (performance.now() - window.since > WINDOW_MS) {
            window = { since: performance.now(), chars: 0 };
        }
        window.chars += value.length;
        const lines = value.split('\n');
        lines[0] = rest + lines[0];
        rest = lines.pop() ?? '';
        yield* lines.filter(Boolean);
    }
}

/** @param {() => void} action runs after each call, but not more often than the limit */
function throttled(action) {
    let last = -Infinity;
    let pending = false;
    return () => {
        if (!pending) {
            pending = true;
            setTimeout(() => {
                pending = false;
                last = performance.now();
                action();
            }, Math.max(0, last + NOTIFY_EVERY_MS - performance.now()));
        }
    };
}
