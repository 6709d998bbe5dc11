import { find, html, render } from '../core/html.js';
import { icon } from './icons.js';

const SHOWN_MS = 5000;

/**
 * Reports a success for a few seconds. Errors belong in a banner, which stays.
 *
 * @param {unknown} message
 */
export function toast(message) {
    const element = document.createElement('div');
    element.className = 'toast';
    render(html`${icon('ok')}<span>${message}</span>`, element);
    find(document, '#toasts', HTMLElement).replaceChildren(element);
    setTimeout(() => element.remove(), SHOWN_MS);
}
