import { requestJson } from '../core/api.js';
import { html } from '../core/html.js';
import { createDialog } from '../parts/dialog.js';
import { banner, errorBanner, loading } from '../parts/states.js';
import { text } from '../parts/text.js';

/** @param {string} id */
export async function checkSafeToStop(id) {
    const dialog = createDialog(html`Is ${text(id)} safe to stop?`);
    const show = (/** @type {unknown} */ answer) => dialog.show(
        html`<p class="muted">This is only a check. It stops nothing.</p>${answer}`,
        html`<button class="button" autofocus @click=${dialog.close}>Close</button>`);
    show(loading());
    try {
        const path = `v1/cluster/members/${encodeURIComponent(id)}/safe-to-stop`;
        /** @type {{safe: boolean, reason: string}} */
        const { safe, reason } = await requestJson(path, { query: { 'on-fail': 200 }, signal: dialog.signal });
        show(safe ? banner('ok', 'Yes, it is safe to stop', text(reason)) : banner('danger', 'No, do not stop it now', text(reason)));
    } catch (error) {
        show(errorBanner('The check failed', error));
    }
}
