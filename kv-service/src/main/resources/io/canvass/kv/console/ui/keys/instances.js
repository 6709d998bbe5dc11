// The running applications that import a folder: a table beside the folder, and a sign beside a file's value.
import { toArray } from '../core/bytes.js';
import { count, number } from '../core/format.js';
import { html, nothing, repeat } from '../core/html.js';
import { mayUseKey } from '../core/session.js';
import { banner, pollError } from '../parts/states.js';
import { name } from '../parts/store.js';
import { text } from '../parts/text.js';
import { foldersOf, follow } from './folder-keys.js';
import { readInstances, reads, readsUnder } from './reports.js';

const MAX_SHOWN = 50;
const MAX_NAMES = 20;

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
    /** @type {Bytes | undefined} the nearest folder whose reports the token may not read */
    #denied;
    #path;

    /**
     * @param {Bytes} path a folder or a key, which an application may import with any folder above it
     * @param {import('../core/remote.js').Scope} scope
     * @param {() => boolean} isPaused
     */
    constructor(path, scope, isPaused) {
        const { readable, denied } = foldersOf(path);
        this.#path = path;
        this.#denied = mayUseKey('read', toArray(path)) ? denied.at(-1) : undefined;
        this.#remotes = readable.map((folder) => follow(
            () => readInstances(folder, scope.signal), ({ instances }) => instances.length === 0, scope, isPaused));
    }

    /** The table of a folder. */
    view() {
        const failure = this.#failure();
        const instances = this.#instances()
            .filter((instance) => instance.folder === this.#path || readsUnder(instance, this.#path));
        if (!failure && instances.length === 0) {
            const hint = this.#hint();
            return hint ? html`<div class="card-body">${hint}</div>` : nothing;
        }
        if (failure) {
            return failure === nothing ? nothing : html`<div class="card-body">${failure}</div>`;
        }
        const first = this.#remotes.some(({ value }) => value?.more) ? 'The first ' : '';
        const withCommits = instances.some(({ commit }) => commit);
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
                        <th>Instance</th><th>Profiles</th><th class="numeric">Revision</th>
                        ${withCommits ? html`<th>Commit</th>` : nothing}<th>State</th>
                    </tr></thead>
                    <tbody>${repeat(instances.slice(0, MAX_SHOWN), ({ key }) => key,
                        (instance) => row(instance, this.#path, withCommits))}</tbody>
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
            return this.#failure() ?? (worst ? undefined : this.#hint()) ?? nothing;
        }
        const size = readers.filter(({ state }) => state === worst.state).length;
        const [is, needs] = size === 1 ? ['is', 'needs'] : ['are', 'need'];
        const what = worst.state === 'refused' ? `refused revision ${worst.refused}`
            : worst.state === 'needs a restart' ? `${needs} a restart` : `${is} ${worst.state}`;
        const title = `${number(size)} of ${count(readers.length, 'instance')} with this key ${what}`;
        return this.#failure() ?? banner(TONES[worst.state], title, html`
            <span class="mono">${name(worst.name)}</span> ${text(detailOf(worst))}`);
    }

    /** It waits for the readable folders, because their instances would replace it. */
    #hint() {
        return !this.#denied || this.#remotes.some(({ value }) => !value) ? undefined : html`
            <p class="hint unseen">To see the applications that import <span class="mono">${name(this.#denied)}</span>,
                you need the <code>read</code> right on that whole folder.</p>`;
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
 * @param {Instance} instance
 * @param {Bytes} path the open folder
 * @param {boolean} withCommit
 */
function row(instance, path, withCommit) {
    const { principal, folder, profiles, revision, refused, commit, state } = instance;
    return html`
        <tr>
            <td><span class="mono instance">${name(instance.name)}</span>
                ${principal ? html`<div class="hint principal">of ${name(principal)}</div>` : nothing}
                ${folder === path ? nothing : html`<div class="hint imported">imports ${name(folder)}</div>`}</td>
            <td>${text(profiles)}</td>
            <td class="numeric">${revision || nothing}</td>
            ${withCommit ? html`<td class="mono commit">${text(commit)}</td>` : nothing}
            <td><span class="badge ${TONES[state]}">${state === 'refused' ? `refused ${refused}` : state}</span>
                <span class="problem">${text(detailOf(instance))}</span></td>
        </tr>`;
}

/** @param {Instance} instance */
function detailOf({ state, problem, restart, restartCount, counted }) {
    const shown = restart.slice(0, MAX_NAMES);
    const more = restartCount > shown.length ? ` and ${number(restartCount - shown.length)} more` : '';
    return [
        problem,
        state === 'unknown' && (counted ? 'The console cannot list the files of this folder.'
            : 'The report does not say whether all values are in use.'),
        restartCount > 0 && `In use only after a restart: ${shown.join(', ')}${more}`,
    ].filter(Boolean).join(' ');
}
