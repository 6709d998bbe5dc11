// What an operator must know first: whether the cluster works, what it survives, and what to do.
import { count, list, number } from '../core/format.js';
import { html, nothing } from '../core/html.js';
import { connection } from '../core/session.js';
import { icon } from '../parts/icons.js';
import { text } from '../parts/text.js';
import { linkBetween, pairs } from './roles.js';

/** @typedef {import('../core/cluster.js').Status} Status */
/** @typedef {{tone: import('../parts/states.js').Tone, title: string, detail: string, remedy?: unknown}} Verdict */

/**
 * @param {Status} status
 * @param {unknown} failure why the status could not be updated, if it is outdated
 */
export function verdict(status, failure) {
    const known = judge(status);
    const current = connection.value === 'ready' && failure === undefined;
    const { tone, title, detail, remedy } = current
        ? known
        : { tone: 'neutral', title: 'State unknown', detail: `Last known state: ${known.title}.`, remedy: undefined };
    const { reachable, voters } = status.quorum;
    return html`
        <section class="card verdict ${tone}" aria-label="Verdict">
            <span class="verdict-icon">${icon(current ? known.tone : 'clock')}</span>
            <div class="verdict-text">
                <h2 aria-live="polite">${text(title)}</h2>
                <p>${text(detail)}</p>
                ${remedy ? html`<p class="remedy">${remedy}</p>` : nothing}
            </div>
            <dl class="facts live">
                <div><dt>Leader</dt><dd>${status.leader === null ? 'None' : text(status.leader)}</dd></div>
                <div><dt>Epoch</dt><dd>${number(status.epoch)}</dd></div>
                <div><dt>Voters up</dt><dd>${reachable} of ${voters}</dd></div>
                <div><dt>Can lose</dt><dd>${count(Math.max(status.failureTolerance, 0), 'voter')}</dd></div>
            </dl>
        </section>`;
}

/** @param {Status} status */
export function alarms(status) {
    return status.alarms.length === 0 ? nothing : html`
        <section class="card alarms live" aria-label="Alarms">
            ${status.alarms.map((alarm) => html`
                <div class="alarm">
                    <h3 class="row"><span class="badge warn">${icon('warn')}${text(alarm.code)}</span>${text(alarm.node)}</h3>
                    <div>
                        <p class="muted">${text(alarm.detail)}</p>
                        <p><b>What to do:</b> ${text(alarm.remedy)}
                            ${alarm.runbook ? html`See <code>${text(alarm.runbook)}</code>.` : nothing}</p>
                    </div>
                </div>`)}
        </section>`;
}

/**
 * @param {Status} status
 * @returns {Verdict}
 */
function judge(status) {
    if (status.quorum.reachable < status.quorum.needed) {
        return lostMajority(status);
    }
    if (status.leader === null) {
        return { tone: 'danger', title: 'No leader', detail: `${status.noLeader ?? ''} Writes wait until one is elected.`.trim() };
    }
    if (status.writesRejected) {
        return noSpace(status, status.writesRejected);
    }
    if (status.failureTolerance < 0) {
        return { tone: 'danger', title: 'Too few voters are healthy', detail: `Writes may wait or fail. ${faults(status.members)}` };
    }
    const [title, ...others] = troubles(status);
    const detail = [...others.map((trouble) => `${trouble}.`), tolerance(status)].join(' ');
    return title === undefined ? { tone: 'ok', title: 'Healthy', detail } : { tone: 'warn', title, detail };
}

/**
 * @param {Status} status
 * @param {string} why
 * @returns {Verdict}
 */
function noSpace({ failureTolerance }, why) {
    const cure = failureTolerance >= 0
        ? 'Transfer leadership to a voter with space. Then free space on the full disk.'
        : 'Free space on the full disks, and bring back any missing voter.';
    return {
        tone: 'danger',
        title: 'Writes are rejected',
        detail: `${why} Reads and deletes still work.`,
        remedy: html`<b>What to do:</b> ${cure} See <code>docs/runbooks/full-disk.md</code>.`,
    };
}

/** @param {Status['members']} members */
function faults(members) {
    return members.flatMap(({ fault }) => fault ?? []).join(' ');
}

/**
 * @param {Status} status
 * @returns {Verdict}
 */
function lostMajority({ leader, noLeader, members, node, quorum }) {
    const missing = members.filter(({ voter, state }) => voter && state === 'unreachable').map(({ id }) => id);
    // From one node, a partition looks the same as a failure of the others.
    const elsewhere = html`
        ${text(list(missing))} may still have a leader, if only ${text(node)}’s side is cut off. Check their consoles first.`;
    return {
        tone: 'danger',
        title: `${leader === null ? 'No leader: ' : ''}${node} reaches no majority`,
        detail: noLeader ?? `Writes need ${quorum.needed} of the ${quorum.voters} voters.`,
        remedy: html`
            <b>What to do:</b> ${missing.length >= quorum.needed ? elsewhere : nothing}
            Bring back ${count(quorum.needed - quorum.reachable, 'voter')} with the data intact, or repair the network.
            Only if the voters are lost permanently, see <code>docs/runbooks/lost-majority.md</code>.`,
    };
}

/**
 * @param {Status} status
 * @returns {string[]} the most serious first
 */
function troubles({ members, alarms: raised, backup }) {
    // A leader without a destination makes no backups, and raises no alarm.
    const backupsFail = backup?.failure && !raised.some(({ code }) => code === 'BACKUP_FAILED');
    const running = members.filter(({ state }) => state !== 'unreachable');
    const broken = pairs(running).filter(([one, other]) => (linkBetween(one, other) ?? 'up') !== 'up');
    return [
        are(members.filter(({ state }) => state === 'unreachable'), 'unreachable'),
        are(running.filter(({ notReady }) => notReady), 'not ready'),
        are(running.filter(({ notReady, fault }) => fault && !notReady), 'not healthy'),
        raised.length > 0 ? `${count(raised.length, 'alarm needs', 'alarms need')} attention` : '',
        backupsFail ? 'Scheduled backups are failing' : '',
        broken.length > 0 ? `${count(broken.length, 'link is', 'links are')} broken` : '',
    ].filter(Boolean);
}

/**
 * @param {{id: string}[]} members
 * @param {string} state
 */
function are(members, state) {
    return members.length === 0 ? '' : `${list(members.map(({ id }) => id))} ${members.length === 1 ? 'is' : 'are'} ${state}`;
}

/** @param {Status} status */
function tolerance({ failureTolerance, quorum, members }) {
    if (failureTolerance > 0) {
        const more = members.some(({ fault }) => fault) ? 'more ' : '';
        return `The cluster survives ${count(failureTolerance, `${more}failure`)}.`;
    }
    return quorum.voters < 3
        ? `With ${count(quorum.voters, 'voter')}, the cluster survives no failure. That takes three voters.`
        : 'The cluster has a leader, but it survives no further failure.';
}
