import { requestJson } from '../core/api.js';
import { count } from '../core/format.js';
import { html, nothing } from '../core/html.js';
import { createDialog } from '../parts/dialog.js';
import { errorBanner } from '../parts/states.js';
import { text } from '../parts/text.js';
import { toast } from '../parts/toast.js';

/** @typedef {import('../core/cluster.js').Status} Status */

const TITLE = 'Transfer leadership';

/**
 * @param {Status} status
 * @returns the voters that could take over, the most up to date first
 */
export function successors({ leader, members }) {
    return members
        .filter(({ id, voter, state, fault }) => leader !== null && id !== leader && voter && state !== 'unreachable' && !fault)
        .sort((one, other) => (one.lag ?? Number.MAX_VALUE) - (other.lag ?? Number.MAX_VALUE));
}

/** @param {Status} status */
export function transferLeadership(status) {
    let dialog = createDialog(TITLE);
    const choices = successors(status);
    let to = choices[0].id;
    let busy = false;

    async function transfer() {
        busy = true;
        draw();
        try {
            /** @type {{leader: {id: string} | null}} */
            const { leader } = await requestJson('v1/cluster/leader', { method: 'POST', json: { to } });
            dialog.close();
            toast(html`${text(leader?.id ?? to)} is now the leader`);
        } catch (error) {
            busy = false;
            if (dialog.signal.aborted) {
                // Closing the dialog did not stop the transfer, so its failure is still news.
                dialog = createDialog(TITLE);
            }
            draw(error);
        }
    }

    /** @param {unknown} [error] */
    function draw(error) {
        dialog.show(html`
            <p>${text(status.leader ?? '')} hands over to the voter that you choose, and a new epoch begins. Writes pause
                for a moment. No data is lost.</p>
            <fieldset class="choices" ?disabled=${busy}>
                <legend>New leader</legend>
                ${choices.map(({ id, lag }) => html`
                    <label>
                        <input type="radio" name="to" ?checked=${id === to} @change=${() => { to = id; }}>
                        ${text(id)}
                        ${lag === undefined ? nothing : html`
                            <span class="hint">${lag === 0 ? 'up to date' : `${count(lag, 'entry', 'entries')} behind`}</span>`}
                    </label>`)}
            </fieldset>
            ${error ? errorBanner('The transfer did not finish', error) : nothing}`, html`
            <button class="button" autofocus @click=${dialog.close}>${busy ? 'Close' : 'Cancel'}</button>
            <button class="button primary" aria-disabled=${busy} @click=${() => busy || transfer()}>
                ${busy ? 'Transferring…' : 'Transfer'}
            </button>`);
    }

    draw();
}
