// The running applications that import the open folder, and the revision that each has.
import { fromJson, toArray, toBase64Url } from '../core/bytes.js';
import { count, number } from '../core/format.js';
import { html, nothing, repeat } from '../core/html.js';
import { read, Remote } from '../core/remote.js';
import { may } from '../core/session.js';
import { name } from '../parts/store.js';
import { text } from '../parts/text.js';
import { isLong } from './store.js';

const MAX_READ = 1000;
const MAX_SHOWN = 50;

/** @typedef {import('../core/bytes.js').Bytes} Bytes */
/** @typedef {{key: Bytes, profiles: string, revision: number, refused: number, problem: string}} Report */

export class Instances {
    /** @type {Remote<{reports: Report[], more: boolean}> | undefined} */
    #remote;

    /**
     * @param {Bytes} folder
     * @param {import('../core/remote.js').Scope} scope
     */
    constructor(folder, scope) {
        const prefix = `${folder.slice(0, -1)}.canvass/instances/`;
        const readable = folder.endsWith('/') && !isLong(prefix) && may('read', toArray(prefix));
        this.#remote = !readable ? undefined : new Remote(async () => {
            /** @type {import('./store.js').Items} */
            const page = await read('v1/kv', { prefix64: toBase64Url(prefix), limit: MAX_READ }, scope.signal);
            const reports = page.items.filter(({ lease }) => lease)
                .map((item) => parse(fromJson(item.key, item.key64).slice(prefix.length), item.value));
            return { reports: reports.sort((a, b) => Number(!a.problem) - Number(!b.problem)), more: page.more };
        }, scope);
    }

    refresh() {
        this.#remote?.refresh();
    }

    view() {
        const { reports = [], more = false } = this.#remote?.value ?? {};
        const stale = reports.filter(({ problem }) => problem).length;
        return reports.length === 0 ? nothing : html`
            <div class="card-header">
                <h2>Instances</h2>
                <span class="hint instance-count"
                    >${more ? 'The first ' : ''}${count(reports.length, 'instance')}, ${number(stale)} stale</span>
            </div>
            <div class="table-scroll live" tabindex="0" role="region" aria-label="Instances">
                <table class="table instances">
                    <thead><tr>
                        <th>Instance</th><th>Profiles</th><th class="numeric">Revision</th><th>State</th>
                    </tr></thead>
                    <tbody>${repeat(reports.slice(0, MAX_SHOWN), ({ key }) => key, row)}</tbody>
                </table>
            </div>
            ${reports.length <= MAX_SHOWN ? nothing : html`
                <p class="pager hint">The stale ones come first. <code>kvctl instances</code> lists all.</p>`}`;
    }
}

/** @param {Report} report */
function row({ key, profiles, revision, refused, problem }) {
    const [tone, state] = refused ? ['danger', `refused ${number(refused)}`]
        : problem ? ['warn', 'stale'] : revision ? ['ok', 'up'] : ['info', 'starting'];
    return html`
        <tr>
            <td class="mono">${name(key)}</td>
            <td>${text(profiles)}</td>
            <td class="numeric">${revision ? number(revision) : nothing}</td>
            <td><span class="badge ${tone}">${state}</span> <span class="problem">${text(problem)}</span></td>
        </tr>`;
}

/**
 * Any application may have written the report, so no field's type is certain.
 *
 * @param {Bytes} key
 * @param {string | undefined} value
 * @returns {Report}
 */
function parse(key, value) {
    try {
        const { format, profiles, revision, refusedRevision, problem } = JSON.parse(value ?? '');
        if (format === 1) {
            return {
                key,
                profiles: String(profiles),
                revision: Number(revision),
                refused: Number(refusedRevision),
                problem: String(problem),
            };
        }
    } catch {
        // The same as an unknown format.
    }
    return { key, profiles: '', revision: 0, refused: 0, problem: 'The console cannot read this report' };
}
