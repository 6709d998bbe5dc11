import { decimal, duration, number } from '../core/format.js';
import { html, nothing, svg } from '../core/html.js';
import { GAP_MS, WINDOW_MS } from './traffic.js';

/** @typedef {{at: number, value: number}} Point */

/** @param {import('./traffic.js').Traffic} traffic */
export function charts(traffic) {
    const { samples } = traffic;
    const last = samples.at(-1);
    const rates = samples.map(({ at, rate }) => ({ at, value: rate }));
    const failures = samples.filter(({ failed }) => failed > 0).map(({ at, failedRate }) => ({ at, value: failedRate }));
    const failedTotal = samples.reduce((total, { failed }) => total + failed, 0);
    const means = samples.filter(({ timed }) => timed > 0).map(({ at, timed, sumMs }) => ({ at, value: sumMs / timed }));
    const mean = means.at(-1);
    const p99Ms = traffic.p99Ms();
    const end = last?.at ?? 0;
    return html`
        <section class="card chart" aria-labelledby="requests-title">
            <h2 id="requests-title">Requests</h2>
            <p class="row spread">
                <span>${last ? html`<b>${decimal(last.rate)}</b> per second` : 'Measuring…'}</span>
                ${failedTotal > 0 ? html`<span class="danger toned">• ${number(failedTotal)} failed</span>` : nothing}
            </p>
            ${plot(rates, failures, end, decimal)}
        </section>
        <section class="card chart" aria-labelledby="latency-title">
            <h2 id="latency-title">Latency</h2>
            <p class="row spread">
                <span>${mean ? html`<b>${duration(mean.value)}</b> mean` : 'No requests measured yet'}</span>
                ${p99Ms === undefined ? nothing : html`<span>99% within ${duration(p99Ms)}</span>`}
            </p>
            ${plot(means, [], end, duration)}
        </section>`;
}

/**
 * @param {Point[]} points
 * @param {Point[]} failures
 * @param {number} end the time at the right edge
 * @param {(value: number) => string} format
 */
function plot(points, failures, end, format) {
    const top = roundUp(Math.max(1, ...points.map(({ value }) => value)));
    const x = (/** @type {Point} */ { at }) => (100 - (100 * (end - at)) / WINDOW_MS).toFixed(2);
    const line = (/** @type {Point[]} */ run) => `M${run.map((point) => `${x(point)},${(100 - (100 * point.value) / top).toFixed(1)}`).join('L')}h0`;
    return html`
        <div class="plot" aria-hidden="true">
            <span class="top">${format(top)}</span>
            <svg viewBox="0 0 100 100" preserveAspectRatio="none">
                <path class="grid" d="M0,0H100M0,50H100M0,100H100"></path>
                ${runs(points).map((run) => svg`
                    <path class="area" d="${line(run)}V100H${x(run[0])}z"></path>
                    <path class="line" d=${line(run)}></path>`)}
                ${failures.map((point) => svg`<path class="line failure" d=${line([point])}></path>`)}
            </svg>
            <div class="row spread"><span>1 min ago</span><span>now</span></div>
        </div>`;
}

/**
 * Splits points where nothing was measured.
 *
 * @param {Point[]} points
 */
function runs(points) {
    const starts = points.flatMap(({ at }, index) => index === 0 || at - points[index - 1].at > GAP_MS ? [index] : []);
    return starts.map((start, index) => points.slice(start, starts[index + 1]));
}

/** @param {number} value at least 1 */
function roundUp(value) {
    const power = 10 ** Math.floor(Math.log10(value));
    return power * ([1, 2, 3, 5].find((step) => step * power >= value) ?? 10);
}
