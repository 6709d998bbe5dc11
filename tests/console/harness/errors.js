import assert from 'node:assert/strict';

/** @typedef {{cause: number | RegExp, url: RegExp}} Failure an HTTP status or a pattern of the message, and the request's URL */

/** Collects what a browser complains about. Chromium itself logs every failed request, so a test names those that it causes. */
export class BrowserErrors {
    /** The origin of a provider that the test signs in at. */
    provider = '';
    /** @type {{text: string, url: string}[]} */
    #logged = [];
    /** @type {string[]} */
    #faults = [];
    /** @type {Failure[]} */
    #expected = [];
    /** @type {Failure[]} */
    #allowed = [];

    /**
     * The test causes this failure, and fails without it.
     * @param {Failure['cause']} cause
     * @param {RegExp} url
     */
    expect(cause, url) {
        this.#expected.push({ cause, url });
    }

    /**
     * The test can cause this failure, depending on timing.
     * @param {Failure['cause']} cause
     * @param {RegExp} url
     */
    allow(cause, url) {
        this.#allowed.push({ cause, url });
    }

    /**
     * @param {import('playwright-core').BrowserContext} context
     * @param {string} origin the only one that its pages may use
     */
    async observe(context, origin) {
        context.on('console', (message) => {
            if (message.type() !== 'error') return;
            if (message.text().startsWith('Failed to load resource')) this.#logged.push({ text: message.text(), url: message.location().url });
            else this.#faults.push(`Console error: ${message.text()} (${message.location().url})`);
        });
        context.on('weberror', (event) => this.#faults.push(`Page error: ${event.error().stack || event.error()}`));
        context.on('request', (request) => {
            const url = new URL(request.url());
            if (url.protocol !== 'data:' && ![origin, this.provider].includes(url.origin)) {
                this.#faults.push(`Request to another host: ${url}`);
            }
        });
        await context.addInitScript(() => {
            addEventListener('securitypolicyviolation', (event) => console.error(`CSP violation: ${event.violatedDirective} ${event.blockedURI}`));
        });
    }

    unexpected() {
        const named = [...this.#expected, ...this.#allowed];
        const requests = this.#logged.filter((entry) => !named.some((failure) => matches(failure, entry)));
        return [...new Set([...this.#faults, ...requests.map(({ text, url }) => `${text} (${url})`)])];
    }

    assertExpectedOccurred() {
        const missing = this.#expected.filter((failure) => !this.#logged.some((entry) => matches(failure, entry)));
        assert.deepEqual(missing, [], `These failures did not occur: ${missing.map(({ cause, url }) => `${cause} ${url}`).join(', ')}`);
    }
}

/** @param {Failure} failure @param {{text: string, url: string}} entry */
function matches({ cause, url }, entry) {
    return url.test(entry.url) && (typeof cause === 'number' ? entry.text.includes(`status of ${cause} `) : cause.test(entry.text));
}
