// The running applications that import a folder: a table beside the folder, and a sign beside a file's value.
import { toArray } from '../core/bytes.js';
import { count, number } from '../core/format.js';
import { html, nothing, repeat } from '../core/html.js';
import { poll } from '../core/poll.js';
import { Remote } from '../core/remote.js';
import { may } from '../core/session.js';
import { banner, pollError } from '../parts/states.js';
import { name } from '../parts/store.js';
import { text } from '../parts/text.js';
import { readInstances, reads, reportsPrefix } from './reports.js';
import { isLong } from './store.js';

const MAX_SHOWN = 50;
const MAX_NAMES = 20;
const MAX_DEPTH = 8;
// The page's watch does not cover the reports, which are beside the folder.
const READ_EVERY_MS = 1000;
const READ_EMPTY_EVERY_MS = 5000;

/** @typedef {import('../core/bytes.js').Bytes} Bytes */
/** @typedef {import('./reports.js').Instance} Instance */

/** @type {Record<Instance['state'], import('../parts/states.js').Tone>} the most serious first */
const TONES = {
    refused: 'danger', behind: 'warn', stale: 'warn', 'needs a restart': 'warn', unknown: 'info', starting: 'info',
    current: 'ok',
};
const ORDER = Object.keys(TONES);

export class Instances {
    #remotes;
    /** @type {Bytes | undefined} the reports of the open folder, if the token may not read them */
    #denied;

    /**
     * @param {Bytes} path a folder, or a key, which an application may import with any folder above it
     * @param {'folder' | 'key'} kind
     * @param {import('../core/remote.js').Scope} scope
     * @param {() => boolean} isPaused
     */
    constructor(path, kind, scope, isPaused) {
        const folders = [...path.matchAll(/\//g)].map(({ index }) => path.slice(0, index + 1))
            .filter((folder) => (kind === 'key' || folder === path) && !isLong(reportsPrefix(folder)));
        const readable = folders.filter((folder) => may('read', toArray(reportsPrefix(folder))));
        if (readable.length < folders.length && may('read', toArray(path))) {
            this.#denied = reportsPrefix(path);
        }
        this.#remotes = readable.slice(0, MAX_DEPTH).map((folder) => follow(folder, scope, isPaused));
    }

    /** The table of a folder. */
    view() {
        if (this.#denied) {
            return html`<p class="card-body hint">To see the applications that use this folder, you need the
                <code>read</code> right on <span class="mono">${name(this.#denied)}</span>.</p>`;
        }
        const failure = this.#failure();
        const instances = this.#instances();
        if (failure || instances.length === 0) {
            return !failure || failure === nothing ? nothing : html`<div class="card-body">${failure}</div>`;
        }
        const first = this.#remotes.some(({ value }) => value?.more) ? 'The first ' : '';
        const others = ORDER.slice(0, -1).flatMap((state) => {
            const size = instances.filter((instance) => instance.state === state).length;
            return size === 0 ? [] : `${number(size)} ${size === 1 ? state : state.replace('needs', 'need')}`;
        });
        return html`
            <div class="card-header">
                <h2>Instances</h2>
                <span class="hint instance-count"
                    >${first}${[count(instances.length, 'instance'), ...others].join(', ')}</span>
            </div>
            <div class="table-scroll live" tabindex="0" role="region" aria-label="Instances">
                <table class="table instances">
                    <thead><tr>
                        <th>Instance</th><th>Profiles</th><th class="numeric">Revision</th><th>State</th>
                    </tr></thead>
                    <tbody>${repeat(instances.slice(0, MAX_SHOWN), (instance) => instance.name, row)}</tbody>
                </table>
            </div>
            ${instances.length <= MAX_SHOWN ? nothing : html`
                <p class="pager hint">The current ones come last. <code>kvctl instances</code> lists all.</p>`}`;
    }

    /**
     * The most serious state of the instances that read this key, unless it is a good one.
     *
     * @param {Bytes} key
     */
    sign(key) {
        const readers = this.#instances().filter((instance) => reads(instance, key));
        const worst = readers.at(0);
        if (!worst || TONES[worst.state] === 'ok' || TONES[worst.state] === 'info') {
            return this.#failure() ?? nothing;
        }
        const size = readers.filter(({ state }) => state === worst.state).length;
        const [is, needs] = size === 1 ? ['is', 'needs'] : ['are', 'need'];
        const what = worst.state === 'refused' ? `refused revision ${number(worst.refused)}`
            : worst.state === 'needs a restart' ? `${needs} a restart` : `${is} ${worst.state}`;
        const title = `${number(size)} of ${count(readers.length, 'instance')} with this key ${what}`;
        return this.#failure() ?? banner(TONES[worst.state], title, html`
            <span class="mono">${name(worst.name)}</span> ${text(detailOf(worst))}`);
    }

    #instances() {
        return this.#remotes.flatMap(({ value }) => value?.instances ?? [])
            .sort((a, b) => ORDER.indexOf(a.state) - ORDER.indexOf(b.state));
    }

    /** It replaces the reports, which may no longer be true. */
    #failure() {
        const error = this.#remotes.find((remote) => remote.error)?.error;
        return error ? pollError('The instances could not be read', error) : undefined;
    }
}

/**
 * @param {Bytes} folder
 * @param {import('../core/remote.js').Scope} scope
 * @param {() => boolean} isPaused
 */
function follow(folder, scope, isPaused) {
    const { signal } = scope;
    let readAt = 0;
    const remote = new Remote(() => {
        readAt = performance.now();
        return readInstances(folder, { withFiles: may('read', toArray(folder)), signal });
    }, scope);
    poll(async () => {
        if (!isPaused() && (remote.value?.instances.length || performance.now() - readAt > READ_EMPTY_EVERY_MS)) {
            remote.refresh();
        }
    }, { everyMs: READ_EVERY_MS, signal, onError: reportError });
    return remote;
}

/** @param {Instance} instance */
function row(instance) {
    const { profiles, revision, refused, state } = instance;
    return html`
        <tr>
            <td class="mono">${name(instance.name)}</td>
            <td>${text(profiles)}</td>
            <td class="numeric">${revision ? number(revision) : nothing}</td>
            <td><span class="badge ${TONES[state]}">${state === 'refused' ? `refused ${number(refused)}` : state}</span>
                <span class="problem">${text(detailOf(instance))}</span></td>
        </tr>`;
}

/** @param {Instance} instance */
function detailOf({ state, problem, restart, restartCount }) {
    const shown = restart.slice(0, MAX_NAMES);
    const more = restartCount > shown.length ? ` and ${number(restartCount - shown.length)} more` : '';
    return [
        problem,
        state === 'unknown' && 'The console cannot list the files of this folder.',
        restartCount > 0 && `In use only after a restart: ${shown.join(', ')}${more}`,
    ].filter(Boolean).join(' ');
}
