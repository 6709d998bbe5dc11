import { html, render } from '../core/html.js';
import { identity } from '../core/session.js';

/**
 * A modal dialog that appears with the first `show`. Escape closes it, and the focus returns to where it was.
 * It belongs to one view and one user, so it also closes when either changes.
 *
 * @param {unknown} title
 */
export function createDialog(title) {
    const element = document.body.appendChild(document.createElement('dialog'));
    const closed = new AbortController();
    element.setAttribute('aria-labelledby', 'dialog-title');
    element.addEventListener('close', () => {
        element.remove();
        closed.abort();
    });
    const { principal } = identity.value;
    identity.onChange(() => identity.value.principal === principal || element.close(), closed.signal);
    addEventListener('hashchange', () => element.close(), { signal: closed.signal });
    return {
        /** Aborts when the dialog has closed. */
        signal: closed.signal,
        close: () => element.close(),
        /**
         * @param {unknown} body
         * @param {unknown} buttons one of them has `autofocus`
         */
        show(body, buttons) {
            if (closed.signal.aborted) {
                return;
            }
            render(html`
                <h2 id="dialog-title">${title}</h2>
                <div class="stack">${body}</div>
                <footer>${buttons}</footer>`, element);
            if (!element.open) {
                element.showModal();
            } else if (!element.contains(document.activeElement)) {
                /** @type {HTMLElement | null} */ (element.querySelector('[autofocus]'))?.focus();
            }
        },
    };
}
