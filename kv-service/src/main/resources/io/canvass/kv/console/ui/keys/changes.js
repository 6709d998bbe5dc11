// The latest changes below a prefix. They fill the place of a key while none is open.
import { html, nothing, repeat } from '../core/html.js';
import { empty } from '../parts/states.js';
import { name } from '../parts/store.js';
import { folderOf, link } from './address.js';
import { authorOf, timeOf } from './author.js';

/** @type {Record<string, string>} */
const TONES = { created: 'ok', changed: 'info', deleted: 'danger' };

/**
 * @param {import('./watch.js').Watch | undefined} watch
 * @param {import('./address.js').Address} address
 */
export function recentChanges(watch, { folder, search }) {
    const gap = watch?.polling ? html`
        <p class="pager hint">Other windows use the browser's connections for live changes. Click in this one to list its changes.</p>`
        : watch?.incomplete ? html`
        <p class="pager hint">Some changes may be missing here. A key's history lists all its versions.</p>` : nothing;
    if (!watch || watch.changes.length === 0) {
        const promise = watch && !watch.polling ? 'Until then, changes in this folder appear here as they happen.' : '';
        return html`${empty('eye', 'Select a key to see its value', promise)}${gap}`;
    }
    return html`
        <div class="card-header"><h2>Recent changes</h2></div>
        <div class="table-scroll live">
            <table class="table changes">
                <thead><tr>
                    <th>Key</th><th>Change</th><th class="numeric">Revision</th><th>Author</th><th>Time</th>
                </tr></thead>
                <tbody>${repeat(watch.changes, ({ key, revision }) => `${revision} ${key}`,
                    ({ key, kind, revision, ...by }) => html`
                    <tr>
                        <td><a class="mono" href=${link({ folder, search, key })}>${name(within(folder, key))}</a></td>
                        <td><span class="badge ${TONES[kind]}">${kind}</span></td>
                        <td class="numeric">${revision}</td>
                        <td class="author">${authorOf(by)}</td>
                        <td class="muted">${timeOf(by)}</td>
                    </tr>`)}
                </tbody>
            </table>
        </div>
        ${gap}`;
}

/**
 * Leaves out the open folder, as the list of keys does.
 *
 * @param {import('../core/bytes.js').Bytes} folder
 * @param {import('../core/bytes.js').Bytes} key
 */
function within(folder, key) {
    return (key.startsWith(folder) && key.slice(folderOf(folder).length)) || key;
}
