// The only module that talks to the node.

const TOKEN = 'canvass.token';
const DEFAULT_TIMEOUT_MS = 15_000;

/**
 * @typedef {object} Options
 * @property {string} [method]
 * @property {Record<string, string | number | boolean | undefined>} [query] undefined values are left out
 * @property {Record<string, string>} [headers]
 * @property {BodyInit} [body]
 * @property {unknown} [json] a body to send as JSON
 * @property {AbortSignal} [signal]
 * @property {number} [timeoutMs]
 */

/**
 * @typedef {{type?: string, title?: string, detail?: string, outcome?: 'not-applied' | 'unknown', requestId?: string,
 *     retryable?: boolean} & Record<string, unknown>} Problem
 */

/** A failed request. Its message is a sentence for the user. */
export class ApiError extends Error {
    /**
     * @param {number} status 0 if no response arrived
     * @param {Problem} problem
     * @param {Headers} [headers]
     */
    constructor(status, problem, headers = new Headers()) {
        super(problem.detail ?? problem.title ?? `The node returned status ${status}.`);
        this.status = status;
        this.problem = problem;
        this.headers = headers;
        /** The last part of the problem type, such as `no-quorum`, or `unreachable` if the node did not answer. */
        this.type = problem.type?.split('/').pop() ?? '';
        /** Whether a write was applied. */
        this.outcome = problem.outcome;
    }
}

/** Fires `doubt` when a request suggests that the node is gone or that the token has changed. */
export const requests = new EventTarget();

/** The token lasts as long as the tab. */
export const token = {
    get: () => sessionStorage.getItem(TOKEN),
    /** @param {string} value */
    set: (value) => sessionStorage.setItem(TOKEN, value),
    clear: () => sessionStorage.removeItem(TOKEN),
};

/**
 * Returns as soon as the headers have arrived. The timeout does not cover the body.
 *
 * @param {string} path such as `v1/cluster`, already percent-encoded; may contain a query
 * @param {Options} [options]
 * @throws {ApiError} unless the status is 2xx. If the signal aborts, throws its reason
 */
export function stream(path, options = {}) {
    return exchange(path, options, (response) => Promise.resolve(response));
}

/**
 * Like {@link stream}, but reads the whole body within the timeout.
 *
 * @param {string} path
 * @param {Options} [options]
 */
export function request(path, options = {}) {
    return exchange(path, options, async (response) => ({
        status: response.status,
        headers: response.headers,
        bytes: new Uint8Array(await response.arrayBuffer()),
    }));
}

/**
 * Like {@link request}, for a JSON response.
 *
 * @template T
 * @param {string} path
 * @param {Options} [options]
 * @returns {Promise<T>}
 */
export function requestJson(path, options = {}) {
    const headers = { Accept: 'application/json', ...options.headers };
    return exchange(path, { ...options, headers }, (response) => /** @type {Promise<T>} */ (response.json()));
}

/**
 * @template T
 * @param {string} path
 * @param {Options} options
 * @param {(response: Response) => Promise<T>} read
 */
async function exchange(path, options, read) {
    const { method = 'GET', signal, timeoutMs = DEFAULT_TIMEOUT_MS } = options;
    const timeout = new AbortController();
    const timer = setTimeout(() => timeout.abort(), timeoutMs);
    try {
        const response = await fetch(address(path, options), {
            method,
            headers: headersOf(options),
            body: options.json === undefined ? (options.body ?? null) : JSON.stringify(options.json),
            cache: 'no-store',
            signal: AbortSignal.any(signal ? [signal, timeout.signal] : [timeout.signal]),
        });
        if (!response.ok) {
            throw await failure(response, method);
        }
        return await read(response);
    } catch (cause) {
        signal?.throwIfAborted();
        const error = cause instanceof ApiError ? cause : unreachable(0, method);
        if (error.type === 'unreachable' || error.status === 401 || error.status === 403) {
            requests.dispatchEvent(new Event('doubt'));
        }
        throw error;
    } finally {
        clearTimeout(timer);
    }
}

/**
 * Resolves against the console's own address, so that a proxy may add a path prefix.
 *
 * @param {string} path
 * @param {Options} options
 */
function address(path, { query = {} }) {
    const url = new URL(`../${path}`, document.baseURI);
    const added = Object.entries(query)
        .filter(([, value]) => value !== undefined)
        .map(([name, value]) => `${name}=${encodeURIComponent(String(value))}`);
    url.search = [url.search.slice(1), ...added].filter(Boolean).join('&');
    return url;
}

/** @param {Options} options */
function headersOf({ headers, json }) {
    const secret = token.get();
    return {
        ...(secret === null ? {} : { Authorization: `Bearer ${secret}` }),
        ...(json === undefined ? {} : { 'Content-Type': 'application/json' }),
        ...headers,
    };
}

/**
 * @param {Response} response
 * @param {string} method
 */
async function failure(response, method) {
    if (response.headers.get('Content-Type')?.startsWith('application/problem+json') && method !== 'HEAD') {
        return new ApiError(response.status, /** @type {Problem} */ (await response.json()), response.headers);
    }
    // A proxy answers in place of a node that is gone.
    return response.status >= 500 ? unreachable(response.status, method) : new ApiError(response.status, {}, response.headers);
}

/**
 * @param {number} status
 * @param {string} method
 */
function unreachable(status, method) {
    const outcome = method === 'GET' || method === 'HEAD' ? 'not-applied' : 'unknown';
    return new ApiError(status, { type: 'unreachable', detail: 'The node did not answer.', outcome });
}
