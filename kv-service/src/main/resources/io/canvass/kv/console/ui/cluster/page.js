import { currentStatus, fetchStatus } from '../core/cluster.js';
import { html, nothing, render } from '../core/html.js';
import { poll } from '../core/poll.js';
import { connection, identity, may } from '../core/session.js';
import { fetchElections } from '../elections/history.js';
import { latestElection } from '../elections/latest.js';
import { icon } from '../parts/icons.js';
import { errorBanner, loading, missingRight, pollError } from '../parts/states.js';
import { text } from '../parts/text.js';
import { downloadBackup } from './backup.js';
import { charts } from './charts.js';
import { membersTable } from './members.js';
import { picture } from './picture.js';
import { scheduledBackups } from './scheduled-backups.js';
import { Traffic } from './traffic.js';
import { transferLeadership, whyNoTransfer } from './transfer.js';
import { alarms, verdict } from './verdict.js';

/** @typedef {import('../core/cluster.js').Status} Status */

const RECENT_ELECTIONS = 5;

// Outlives the page, so that the charts continue after a visit to another page.
const traffic = new Traffic();

/**
 * @param {HTMLElement} root
 * @param {import('../core/router.js').PageContext} context
 */
export function mount(root, { signal }) {
    /** @type {Status | undefined} */
    let status;
    /** @type {import('../elections/history.js').History | undefined} */
    let history;
    /** @type {unknown} */
    let failure;
    /** @type {unknown} */
    let historyFailure;

    const draw = () => {
        const confirmed = connection.value === 'ready' && failure === undefined && may('monitor');
        currentStatus.set(confirmed ? status : undefined);
        const election = confirmed && historyFailure
            ? html`<div class="card-body">${errorBanner('The latest election could not be read', historyFailure)}</div>`
            : history && latestElection(history);
        render(html`
            ${header(status)}
            ${may('monitor') ? html`
                ${pollError('The status could not be updated', failure)}
                ${status ? [verdict(status, failure), overview(status, election)] : failure ? nothing : loading()}`
            : html`<div class="card">${missingRight('monitor', 'see the cluster')}</div>`}`, root);
    };

    const refresh = poll(async () => {
        if (may('monitor')) {
            status = await fetchStatus(signal);
            failure = undefined;
            traffic.add(status.members, Date.now());
            draw();
        }
    }, { everyMs: 500, signal, onError: (error) => { failure = error; draw(); } });

    // The elections have their own poll, so that a slow response cannot delay the verdict.
    poll(async () => {
        if (may('monitor')) {
            history = await fetchElections(RECENT_ELECTIONS, signal);
            historyFailure = undefined;
            draw();
        }
    }, { everyMs: 1000, signal, onError: (error) => { historyFailure = error; draw(); } });

    identity.onChange(() => { draw(); refresh(); }, signal);
    connection.onChange(() => { failure = historyFailure = undefined; draw(); }, signal);
    signal.addEventListener('abort', () => currentStatus.set(undefined));
    draw();
    return {};
}

/** @param {Status | undefined} status */
function header(status) {
    const ready = connection.value === 'ready';
    return html`
        <div class="page-header">
            <div class="row">
                <h1>Cluster</h1>
                ${status?.clusterId
                    ? html`<span class="badge mono" title="Cluster ID ${status.clusterId}">${text(status.clusterId.slice(0, 8))}</span>`
                    : nothing}
            </div>
            <div class="row">
                ${may('admin') && status && status.quorum.voters > 1 ? html`
                    <button class="button" ?disabled=${!ready || whyNoTransfer(status) !== undefined}
                        title=${whyNoTransfer(status) ?? nothing}
                        @click=${transferLeadership}>${icon('transfer')}Transfer leadership</button>` : nothing}
                ${may('backup') ? html`
                    <button class="button" ?disabled=${!ready}
                        @click=${downloadBackup}>${icon('download')}Download backup</button>` : nothing}
            </div>
        </div>`;
}

/**
 * @param {Status} status
 * @param {unknown} election the line about the latest election
 */
function overview(status, election) {
    return html`
        ${alarms(status)}
        <div class="overview live">
            <section class="card topology" aria-label="Members and links">
                ${picture(status)}
                ${election}
            </section>
            ${charts(traffic)}
        </div>
        ${membersTable(status)}
        ${scheduledBackups(status)}`;
}
