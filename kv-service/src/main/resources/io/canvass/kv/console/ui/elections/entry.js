// One election: a summary that opens into its steps.
import { ago, count, duration, number, time } from '../core/format.js';
import { html, nothing } from '../core/html.js';
import { icon } from '../parts/icons.js';
import { text } from '../parts/text.js';
import { cause, headline, outcome } from './wording.js';

/** @typedef {import('./history.js').Election} Election */
/** @typedef {import('./history.js').Round} Round */

/**
 * @param {Election} election
 * @param {number} now the node's time
 * @param {Set<string>} opened
 */
export function entry(election, now, opened) {
    const { title, cost, tone, icon: iconName } = headline(election);
    const { startedAt, endedAt, rounds, omittedRounds } = election;
    return html`
        <details class="card election" data-kind=${election.kind} ?open=${opened.has(election.id)}>
            <summary>
                <span class="election-icon ${tone}">${icon(iconName)}</span>
                <span class="election-title">
                    <h2>${text(title)}</h2>
                    <span class="muted">${text([cause(election), cost].filter(Boolean).join(' · '))}</span>
                </span>
                <span class="election-time">
                    <time datetime=${startedAt}
                        >${time(startedAt)}${election.startUnknown ? ' or earlier' : ''}</time>
                    <span class="muted">${endedAt ? ago(now - Date.parse(endedAt)) : 'in progress'}</span>
                </span>
                ${icon('chevron')}
            </summary>
            <div class="election-body">
                ${leadership(election)}
                <ol class="steps">
                    ${beginning(election)}
                    ${rounds.map(round)}
                    ${omittedRounds > 0 ? step('', 'neutral', html`<p>${count(omittedRounds, 'more round')} not recorded.</p>`) : nothing}
                    ${result(election, tone)}
                </ol>
            </div>
        </details>`;
}

/**
 * Who led before, during and after. A prevented election leaves the bar unbroken.
 *
 * @param {Election} election
 */
function leadership(election) {
    const { kind, leader, epoch, formerLeader, formerEpoch = 0, leaderlessMs } = election;
    const term = (/** @type {string} */ style, /** @type {string} */ name, /** @type {string} */ note) =>
        html`<div class=${style}><b>${text(name)}</b> <span>${note}</span></div>`;
    if (kind === 'prevented') {
        const note = `leader of epoch ${number(epoch)} during these pre-votes`;
        return leader ? html`<div class="leadership">${term('info', leader, note)}</div>` : nothing;
    }
    const length = election.startUnknown ? 'for an unknown time'
        : leaderlessMs === undefined ? '' : duration(leaderlessMs);
    return html`
        <div class="leadership">
            ${formerLeader ? term('neutral', formerLeader, `leader of epoch ${number(formerEpoch)}`) : nothing}
            ${term('warn gap', 'No leader', length)}
            ${leader ? term('info', leader, `leader of epoch ${number(epoch)}`) : nothing}
        </div>`;
}

/**
 * @param {string} offset
 * @param {string} tone
 * @param {unknown} content
 */
function step(offset, tone, content) {
    return html`<li><span class="offset">${offset}</span><span class="dot ${tone}"></span><div>${content}</div></li>`;
}

/** @param {Election} election */
function beginning(election) {
    const { reason, seenBy = '', startedAt } = election;
    return step('', 'neutral', html`
        <h3>${text(cause(election))}</h3>
        ${reason ? html`<p>${text(reason)}</p>` : nothing}
        ${election.startUnknown ? html`
            <p>The record of ${text(seenBy)} begins at ${time(startedAt)}.
                The cluster may have lost its leader long before that.
                Members forget their records when they restart,
                but their logs may show what happened.</p>` : nothing}`);
}

/** @param {Round} one */
function round(one) {
    const { phase, candidate, epoch, needed, answers } = one;
    const tone = one.outcome === 'WON' ? 'ok' : 'neutral';
    const granted = answers.filter(({ answer, late }) => answer === 'granted' && !late).length;
    return step(`+${duration(one.afterMs)}`, tone, html`
        <div class="row">
            <h3>${phase === 'PRE_VOTE' ? 'Pre-vote' : 'Vote'}</h3>
            <span class="badge ${tone}">${text(outcome(one))}</span>
            <span class="hint">
                ${needed === undefined || one.source === 'voters' ? nothing : `${granted} yes, ${needed} needed`}
                ${one.count > 1 ? `(${number(one.count)} rounds like this)` : nothing}
            </span>
        </div>
        <p>
            ${text(candidate)} asked: ${phase === 'PRE_VOTE' ? '“Would you vote for me?”' : `“Vote for me in epoch ${number(epoch)}.”`}
            ${one.source === 'voters' ? 'Only the voters’ records of this round are available.' : nothing}
        </p>
        <ul class="answers">${answers.map((answer) => ballot(answer, candidate))}</ul>`);
}

/**
 * @param {import('./history.js').Answer} answer
 * @param {string} candidate
 */
function ballot({ voter, answer, detail, late }, candidate) {
    const [tone, mark, word] = answer === 'granted' ? ['ok', icon('check'), 'Yes']
        : answer === 'refused' ? ['danger', icon('cross'), 'No']
        : ['neutral', icon('minus'), 'No answer'];
    const notes = [detail, late ? 'Arrived after the round had ended.' : ''].filter(Boolean);
    return html`
        <li class="${tone} ${answer}">
            <span><b>${text(voter)}</b> ${voter === candidate ? html`<span class="muted">itself</span>` : nothing}</span>
            <span class="toned">${mark} ${word}</span>
            ${notes.length > 0 ? html`<span class="hint">${text(notes.join(' '))}</span>` : nothing}
        </li>`;
}

/**
 * @param {Election} election
 * @param {string} tone
 */
function result({ kind, leader, candidate = '', epoch, formerEpoch, startedAt, endedAt, refusals, cause: code }, tone) {
    const offset = endedAt ? `+${duration(Date.parse(endedAt) - Date.parse(startedAt))}` : 'now';
    if (kind === 'prevented') {
        return step(offset, tone, html`
            <h3>The epoch stayed at ${number(epoch)}</h3>
            ${refusals.map(({ voter, count: times, detail }) => html`<p>${text(`${voter} refused ${count(times, 'time')}: ${detail}`)}</p>`)}
            <p>Without Pre-Vote, ${text(candidate)} would have raised the epoch and forced an election.</p>
            ${code === undefined ? html`
                <p>The records of ${text(candidate)} are not available,
                    so this entry may cover several interruptions.</p>` : nothing}`);
    }
    const verb = epoch === formerEpoch ? 'returned as' : 'became';
    return step(offset, tone, leader
        ? html`<h3>${text(leader)} ${verb} the leader of epoch ${number(epoch)}</h3>`
        : html`<h3>Waiting for a majority</h3><p>A failed pre-vote changes nothing, so the nodes keep asking.</p>`);
}
