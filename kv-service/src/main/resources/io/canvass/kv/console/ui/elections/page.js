import { count, list, time } from '../core/format.js';
import { html, nothing, render, repeat } from '../core/html.js';
import { poll } from '../core/poll.js';
import { connection, identity, may } from '../core/session.js';
import { empty, loading, missingRight, pollError } from '../parts/states.js';
import { text } from '../parts/text.js';
import { entry } from './entry.js';
import { guide } from './guide.js';
import { fetchElections } from './history.js';

/** @typedef {import('./history.js').History} History */

const LIMIT = 50;

/**
 * @param {HTMLElement} root
 * @param {import('../core/router.js').PageContext} context
 */
export function mount(root, { signal }) {
    /** @type {History | undefined} */
    let history;
    /** @type {unknown} */
    let failure;
    /** @type {Set<string>} the newest entry and the newest real election open by themselves; only the user closes them */
    const opened = new Set();

    const draw = () => render(html`
        <div class="page-header">
            <div><h1>Elections</h1><p>The changes of leader that the members remember, and the elections that Pre-Vote prevented.</p></div>
        </div>
        ${may('monitor') ? html`
            ${pollError('The elections could not be updated', failure)}
            <div class="elections">
                ${history ? timeline(history, opened) : html`<div>${failure ? nothing : loading()}</div>`}
                ${guide()}
            </div>`
        : html`<div class="card">${missingRight('monitor', 'see elections')}</div>`}`, root);

    const refresh = poll(async () => {
        if (may('monitor')) {
            history = await fetchElections(LIMIT, signal);
            failure = undefined;
            [history.items.at(0), history.items.find(({ kind }) => kind === 'election')].forEach((item) => item && opened.add(item.id));
            draw();
        }
    }, { everyMs: 1000, signal, onError: (error) => { failure = error; draw(); } });

    identity.onChange(() => { draw(); refresh(); }, signal);
    connection.onChange(() => { failure = undefined; draw(); }, signal);
    draw();
    return {};
}

/**
 * @param {History} history
 * @param {Set<string>} opened
 */
function timeline({ items, more, silent, recordsSince, time: answeredAt }, opened) {
    const now = Date.parse(answeredAt);
    return html`
        <section class="stack live" aria-label="Timeline">
            ${repeat(items, ({ id }) => id, (election) => entry(election, now, opened))}
            ${items.length > 0 ? nothing : html`
                <div class="card">
                    ${empty('crown', 'No elections recorded', 'Transfer leadership or stop the leader, and the election appears here.')}
                </div>`}
            <p class="hint">
                ${more ? `These are the latest ${count(items.length, 'entry', 'entries')}.` : nothing}
                A member remembers only its latest elections, and only until it restarts.
                ${recordsSince ? `Elections and outages before ${time(recordsSince)} are not known.` : nothing}
                ${silent.length === 0 ? nothing : html`The records of ${text(list(silent.map(({ node }) => node)))} are not available.`}
            </p>
        </section>`;
}
