import { ago } from '../core/format.js';
import { html, nothing } from '../core/html.js';
import { icon } from '../parts/icons.js';
import { text } from '../parts/text.js';
import { headline } from './wording.js';

/**
 * The latest election in one line, as a link to the Elections page.
 *
 * @param {import('./history.js').History} history
 */
export function latestElection({ items, time }) {
    // A past prevented election changed nothing, so it does not hide the latest change of leader.
    const election = items.find(({ kind, over }) => kind === 'election' || !over) ?? items.at(0);
    if (!election) {
        return nothing;
    }
    const { title, cost, tone, icon: iconName } = headline(election);
    const when = election.endedAt ? ago(Date.parse(time) - Date.parse(election.endedAt)) : 'in progress';
    return html`
        <a class="latest-election ${tone}" href="#/elections">
            <span class="toned">${icon(iconName)}</span>
            <span><b>${text(title)}</b> <span class="muted">${text([cost, when].filter(Boolean).join(' · '))}</span></span>
            ${icon('chevron')}
        </a>`;
}
