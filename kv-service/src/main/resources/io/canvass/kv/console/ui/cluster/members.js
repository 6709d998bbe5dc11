import { consoleUrl, isThisNode } from '../core/cluster.js';
import { bytes, count, number } from '../core/format.js';
import { html, nothing, repeat } from '../core/html.js';
import { connection } from '../core/session.js';
import { icon } from '../parts/icons.js';
import { plainText, text } from '../parts/text.js';
import { roleOf } from './roles.js';
import { checkSafeToStop } from './safe-to-stop.js';

/** @typedef {import('../core/cluster.js').Status} Status */
/** @typedef {import('../core/cluster.js').Member} Member */

const UNKNOWN = html`<span class="muted" role="img" aria-label="unknown">–</span>`;

/** @param {Status} status */
export function membersTable(status) {
    const { voters, observers } = status.quorum;
    return html`
        <section class="card members live" aria-labelledby="members-title">
            <div class="card-header">
                <h2 id="members-title">Members</h2>
                <span class="muted small">${count(voters, 'voter')}${observers > 0 ? `, ${count(observers, 'observer')}` : ''}</span>
            </div>
            <div class="table-scroll">
                <table class="table">
                    <thead>
                        <tr>
                            <th>Member</th><th>Role</th><th class="numeric">Epoch</th>
                            <th class="numeric" title="Log entries behind the leader">Lag</th>
                            <th>Version</th><th>Disk</th><th>Links</th><th><span class="visually-hidden">Actions</span></th>
                        </tr>
                    </thead>
                    <tbody>${repeat(status.members, ({ id }) => id, (member) => row(member, status))}</tbody>
                </table>
            </div>
        </section>`;
}

/**
 * @param {Member} member
 * @param {Status} status
 */
function row(member, status) {
    const role = roleOf(member, status);
    const problem = member.state === 'unreachable' ? undefined : member.notReady ?? member.fault ?? member.slow;
    const url = isThisNode(member, status) ? undefined : consoleUrl(member);
    return html`
        <tr>
            <th scope="row">
                ${url ? html`<a href=${url} rel="noreferrer" title="Open its console">${text(member.id)}</a>` : text(member.id)}
                ${isThisNode(member, status) ? html`<span class="note">this node</span>` : nothing}
                <div class="note mono">${text(member.address)}</div>
            </th>
            <td class="role">
                <span class="badge ${role.tone}">${icon(role.icon)}${text(role.label)}</span>
                ${problem ? html`<div class="note">${text(problem)}</div>` : nothing}
            </td>
            <td class="numeric" data-label="Epoch">${member.epoch === undefined ? UNKNOWN : number(member.epoch)}</td>
            <td class="numeric" data-label="Lag">${member.lag === undefined ? UNKNOWN : number(member.lag)}</td>
            ${member.state === 'reporting' ? html`
                <td data-label="Version">${member.version ? text(member.version) : UNKNOWN}</td>
                <td data-label="Disk">${disk(member)}</td>
                <td data-label="Links">${links(member)}</td>`
            : html`<td class="muted detail" colspan="3">${text(member.detail ?? '')}</td>`}
            <td class="numeric action">
                <button class="button small" aria-label="Safe to stop ${plainText(member.id)}?"
                    ?disabled=${connection.value !== 'ready'}
                    @click=${() => checkSafeToStop(member.id)}>Safe to stop?</button>
            </td>
        </tr>`;
}

/** @param {Member} member */
function disk({ disk: space }) {
    if (!space) {
        return UNKNOWN;
    }
    return html`
        <div class="disk ${space.low ? 'warn' : 'neutral'}" title="Canvass uses ${bytes(space.usedBytes)} of ${bytes(space.totalBytes)}">
            ${space.low ? html`<span class="toned">${icon('warn')} Low:</span>` : nothing} ${bytes(space.freeBytes)} free
            <svg width="100%" height="4" aria-hidden="true">
                <rect width="100%" height="4" rx="2"></rect>
                <rect width="${100 - (100 * space.freeBytes) / Math.max(space.totalBytes, 1)}%" height="4" rx="2"></rect>
            </svg>
        </div>`;
}

/** @param {Member} member */
function links({ links: all = [] }) {
    const broken = all.filter(({ state }) => state !== 'up');
    return all.length === 0 ? UNKNOWN : html`
        ${all.length - broken.length} of ${all.length} up
        ${broken.map(({ to, state, detail, relay }) => html`
            <div class="small toned ${state === 'down' ? 'danger' : 'warn'}" title=${detail ? plainText(detail) : nothing}>
                ${text(relay ? `${to} ${state}, via ${relay}` : `${to} ${state}`)}
            </div>`)}`;
}
