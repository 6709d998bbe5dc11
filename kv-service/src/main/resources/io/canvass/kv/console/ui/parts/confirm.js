import { html } from '../core/html.js';
import { createDialog } from './dialog.js';

/**
 * Asks before an action. The focus starts on Cancel, and Escape cancels.
 *
 * @param {{title: unknown, body: unknown, action: string, tone?: 'primary' | 'danger'}} question the body says what will
 *     happen; the action is the verb on the button
 * @returns {Promise<boolean>}
 */
export function confirm({ title, body, action, tone = 'primary' }) {
    const dialog = createDialog(title);
    let confirmed = false;
    const accept = () => {
        confirmed = true;
        dialog.close();
    };
    dialog.show(body, html`
        <button class="button" autofocus @click=${dialog.close}>Cancel</button>
        <button class="button ${tone}" @click=${accept}>${action}</button>`);
    return new Promise((resolve) => dialog.signal.addEventListener('abort', () => resolve(confirmed)));
}
