import { requestJson } from '../core/api.js';
import { currentStatus } from '../core/cluster.js';
import { count } from '../core/format.js';
import { html, live, nothing, repeat } from '../core/html.js';
import { createDialog } from '../parts/dialog.js';
import { banner, errorBanner } from '../parts/states.js';
import { text } from '../parts/text.js';
import { toast } from '../parts/toast.js';

/** @typedef {import('../core/cluster.js').Status} Status */

const TITLE = 'Transfer leadership';

/**
 * @param {Status} status
 * @returns the voters that could take over, the most up to date first
 */
function successors({ leader, members }) {
    return members
        .filter(({ id, voter, state, fault }) => leader !== null && id !== leader && voter && state !== 'unreachable' && !fault)
        .sort((one, other) => (one.lag ?? Number.MAX_VALUE) - (other.lag ?? Number.MAX_VALUE));
}

/** @param {Status | undefined} status */
export function whyNoTransfer(status) {
    return !status ? 'The state of the cluster is not known.'
        : status.leader === null ? 'The cluster has no leader.'
        : successors(status).length === 0 ? 'No other voter is healthy.' : undefined;
}

/** The dialog follows the status, but never changes the user's choice. */
export function transferLeadership() {
    let status = currentStatus.value;
    let dialog = open();
    /** The order stays, so that no choice moves under the pointer when a lag changes. */
    const order = new Set(status ? successors(status).map(({ id }) => id) : []);
    let [to] = order;
    let busy = false;
    /** @type {unknown} */
    let failure;

    function open() {
        const opened = createDialog(TITLE);
        currentStatus.onChange(() => busy || draw(), opened.signal);
        return opened;
    }

    async function transfer() {
        busy = true;
        failure = undefined;
        draw();
        try {
            /** @type {{leader: {id: string} | null}} */
            const { leader } = await requestJson('v1/cluster/leader', { method: 'POST', json: { to } });
            dialog.close();
            toast(html`${text(leader?.id ?? to)} is now the leader`);
        } catch (error) {
            busy = false;
            failure = error;
            if (dialog.signal.aborted) {
                // Closing the dialog did not stop the transfer, so its failure is still news.
                dialog = open();
            }
            draw();
        }
    }

    function draw() {
        status = busy ? status : currentStatus.value;
        const able = status ? successors(status) : [];
        able.forEach(({ id }) => order.add(id));
        const choices = [...order].flatMap((id) => able.filter((member) => member.id === id));
        const blocked = busy || !choices.some(({ id }) => id === to);
        const obstacle = whyNoTransfer(status);
        dialog.show(html`
            ${obstacle ? banner('warn', 'Leadership cannot be transferred now', obstacle) : html`
                <p>${text(status?.leader ?? '')} hands over to the voter that you choose, and a new epoch begins.
                    Writes pause for a moment. No data is lost.</p>
                <fieldset class="choices" ?disabled=${busy}>
                    <legend>New leader</legend>
                    ${repeat(choices, ({ id }) => id, choice)}
                </fieldset>`}
            ${failure ? errorBanner('The transfer did not finish', failure) : nothing}`, html`
            <button class="button" autofocus @click=${dialog.close}>${busy ? 'Close' : 'Cancel'}</button>
            <button class="button primary" aria-disabled=${blocked} @click=${() => blocked || transfer()}>
                ${busy ? 'Transferring…' : 'Transfer'}
            </button>`);
    }

    /** @param {import('../core/cluster.js').Member} member */
    function choice({ id, lag }) {
        return html`
            <label>
                <input type="radio" name="to" .checked=${live(id === to)} @change=${() => { to = id; draw(); }}>
                ${text(id)}
                ${lag === undefined ? nothing : html`
                    <span class="hint">${lag === 0 ? 'up to date' : `${count(lag, 'entry', 'entries')} behind`}</span>`}
            </label>`;
    }

    draw();
}
