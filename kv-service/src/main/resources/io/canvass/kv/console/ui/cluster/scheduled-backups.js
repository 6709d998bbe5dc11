// The backups that the cluster makes by itself.
import { ago, bytes, time } from '../core/format.js';
import { html, nothing } from '../core/html.js';
import { banner } from '../parts/states.js';
import { text } from '../parts/text.js';

/** @param {import('../core/cluster.js').Status} status */
export function scheduledBackups({ backup, time: now }) {
    return html`
        <section class="card backups live" aria-labelledby="backups-title">
            <div class="card-header">
                <h2 id="backups-title">Scheduled backups</h2>
                ${backup ? state(backup) : nothing}
            </div>
            <div class="card-body stack">
                ${backup?.failure ? banner('warn', 'The last attempt failed', text(backup.failure)) : nothing}
                ${backup ? facts(backup, Date.parse(now)) : html`
                    <p class="muted">The cluster makes no backups by itself. See <code>docs/runbooks/backup-and-restore.md</code>.</p>`}
            </div>
        </section>`;
}

/** @param {import('../core/cluster.js').Backups} backups */
function state({ failure, running, last }) {
    const [tone, label] = failure ? ['warn', 'Failing'] : running ? ['info', 'Running'] : last ? ['ok', 'Succeeded'] : ['neutral', 'Waiting'];
    return html`<span class="badge ${tone}">${label}</span>`;
}

/**
 * @param {import('../core/cluster.js').Backups} backups
 * @param {number} now by the cluster's clock, because the browser's may be wrong
 */
function facts({ destination, schedule, encrypted, nextAt, last }, now) {
    return html`
        <dl class="facts">
            <div><dt>Last success</dt><dd>${last ? `${ago(now - Date.parse(last.time))}, at ${time(last.time)}` : 'None known'}</dd></div>
            ${last ? html`
                <div><dt>Revision</dt><dd>${last.revision}</dd></div>
                <div><dt>Size</dt><dd>${bytes(last.bytes)}</dd></div>` : nothing}
            ${nextAt ? html`<div><dt>Next</dt><dd>${time(nextAt)}</dd></div>` : nothing}
            <div><dt>Schedule</dt><dd>${text(schedule)}</dd></div>
            <div><dt>Encrypted</dt><dd>${encrypted ? 'Yes' : 'No'}</dd></div>
        </dl>
        <dl class="facts">
            <div><dt>Destination</dt><dd class="mono">${text(destination)}</dd></div>
            ${last ? html`<div><dt>File</dt><dd class="mono">${text(last.name)}</dd></div>` : nothing}
        </dl>`;
}
