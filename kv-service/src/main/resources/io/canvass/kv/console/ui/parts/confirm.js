import { html, render } from '../core/html.js';

/**
 * Asks before an action. The focus starts on Cancel, and Escape cancels.
 *
 * @param {{title: unknown, body: unknown, action: string, tone?: 'primary' | 'danger'}} question the body says what will
 *     happen; the action is the verb on the button
 * @returns {Promise<boolean>}
 */
export function confirm({ title, body, action, tone = 'primary' }) {
    const dialog = createDialog();
    render(html`
        <form method="dialog">
            <h2 id="dialog-title">${title}</h2>
            <div class="stack">${body}</div>
            <footer>
                <button class="button" autofocus>Cancel</button>
                <button class="button ${tone}" value="yes">${action}</button>
            </footer>
        </form>`, dialog);
    dialog.showModal();
    return new Promise((resolve) => dialog.addEventListener('close', () => resolve(dialog.returnValue === 'yes')));
}

/** Adds a dialog that removes itself when it closes. Its heading must have the ID `dialog-title`. */
export function createDialog() {
    const dialog = document.body.appendChild(document.createElement('dialog'));
    dialog.setAttribute('aria-labelledby', 'dialog-title');
    dialog.addEventListener('close', () => dialog.remove());
    return dialog;
}
