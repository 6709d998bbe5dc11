import { requestJson } from '../core/api.js';
import { currentStatus } from '../core/cluster.js';
import { html } from '../core/html.js';
import { poll } from '../core/poll.js';
import { connection } from '../core/session.js';
import { createDialog } from '../parts/dialog.js';
import { banner, errorBanner, loading } from '../parts/states.js';
import { text } from '../parts/text.js';

const ASK_EVERY_MS = 1000;
const ANSWER_LASTS_MS = 3000;
const NO = 'No, do not stop it now';

/**
 * Asks again for as long as the dialog is open, and withdraws an answer that it cannot renew.
 *
 * @param {string} id
 */
export function checkSafeToStop(id) {
    const dialog = createDialog(html`Is ${text(id)} safe to stop?`);
    const { signal } = dialog;
    const isLeaderless = () => currentStatus.value?.leader === null;
    /** @type {unknown} */
    let answer;
    let expiry = 0;

    function draw() {
        const shown = connection.value === 'gone' ? banner('warn', 'Not known', 'The console has lost its connection.')
            : connection.value !== 'ready'
                ? banner('warn', 'Not known', 'You are signed out. Sign in again to repeat the check.')
            : isLeaderless() ? banner('danger', NO, 'The cluster has no leader, and may need this member to elect one.')
            : answer ?? loading();
        dialog.show(
            html`<p class="muted">This is only a check, which repeats every second. It stops nothing.</p>${shown}`,
            html`<button class="button" autofocus @click=${dialog.close}>Close</button>`);
    }

    /** @param {unknown} [next] */
    function show(next) {
        clearTimeout(expiry);
        answer = next;
        draw();
    }

    poll(async () => {
        if (!isLeaderless()) {
            const path = `v1/cluster/members/${encodeURIComponent(id)}/safe-to-stop`;
            /** @type {{safe: boolean, reason: string}} */
            const { safe, reason } = await requestJson(path, { query: { 'on-fail': 200 }, signal });
            show(safe ? banner('ok', 'Yes, it is safe to stop', text(reason)) : banner('danger', NO, text(reason)));
            expiry = window.setTimeout(() => show(), ANSWER_LASTS_MS);
        }
    }, { everyMs: ASK_EVERY_MS, signal, onError: (error) => show(errorBanner('The check failed', error)) });
    [connection, currentStatus].forEach((state) => state.onChange(draw, signal));
    draw();
}
