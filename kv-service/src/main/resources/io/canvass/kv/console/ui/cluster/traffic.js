// Turns the members' counters into the cluster's request rate and latency over the last minute.

/** @typedef {import('../core/cluster.js').Member} Member */
/** @typedef {import('../core/cluster.js').Counters} Counters */

/**
 * @typedef {object} Sample
 * @property {number} at epoch milliseconds
 * @property {number} rate requests per second
 * @property {number} failed the number of requests that ended with a server error
 * @property {number} failedRate
 * @property {number} timed the number of requests whose latency was measured
 * @property {number} sumMs
 * @property {Map<number, number>} within how many of them took at most so many milliseconds
 */

export const WINDOW_MS = 60_000;
/** A longer time between two samples is a gap, during which nothing was measured. */
export const GAP_MS = 5000;
const SAMPLE_MS = 950;

export class Traffic {
    /** @type {Sample[]} oldest first */
    samples = [];
    /** @type {Member[]} */
    #before = [];
    #beforeAt = 0;

    /**
     * @param {Member[]} members
     * @param {number} at
     */
    add(members, at) {
        const elapsed = at - this.#beforeAt;
        if (elapsed >= 0 && elapsed < SAMPLE_MS) {
            return;
        }
        this.samples = this.samples.filter((sample) => sample.at >= at - WINDOW_MS && sample.at < at);
        if (elapsed > 0 && elapsed <= GAP_MS) {
            /** @type {Sample} */
            const sample = { at, rate: 0, failed: 0, failedRate: 0, timed: 0, sumMs: 0, within: new Map() };
            for (const { id, startedAt, requests } of members) {
                // A restart resets a member's counters.
                const before = this.#before.find((member) => member.id === id && member.startedAt === startedAt)?.requests;
                if (before && requests && requests.atMs > before.atMs) {
                    addDifference(sample, before, requests);
                }
            }
            this.samples.push(sample);
        }
        this.#before = members;
        this.#beforeAt = at;
    }

    /** @returns {number | undefined} the smallest bucket limit that 99% of the window's requests met, in milliseconds */
    p99Ms() {
        const sum = (/** @type {(sample: Sample) => number} */ part) => this.samples.reduce((total, one) => total + part(one), 0);
        const timed = sum((sample) => sample.timed);
        const limits = [...new Set(this.samples.flatMap(({ within }) => [...within.keys()]))].sort((a, b) => a - b);
        return limits.find((limit) => timed > 0 && sum(({ within }) => within.get(limit) ?? 0) >= 0.99 * timed);
    }
}

/**
 * @param {Sample} sample
 * @param {Counters} before
 * @param {Counters} now
 */
function addDifference(sample, before, now) {
    const seconds = (now.atMs - before.atMs) / 1000;
    sample.rate += (now.total - before.total) / seconds;
    sample.failed += now.failed - before.failed;
    sample.failedRate += (now.failed - before.failed) / seconds;
    sample.timed += now.latency.count - before.latency.count;
    sample.sumMs += now.latency.sumMs - before.latency.sumMs;
    for (const { leMs, count } of now.latency.buckets) {
        const earlier = before.latency.buckets.find((bucket) => bucket.leMs === leMs)?.count ?? 0;
        sample.within.set(leMs, (sample.within.get(leMs) ?? 0) + count - earlier);
    }
}
