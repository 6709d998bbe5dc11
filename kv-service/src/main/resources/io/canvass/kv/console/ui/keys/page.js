import { render } from '../core/html.js';
import { loading } from '../parts/states.js';

/** @param {HTMLElement} root */
export function mount(root) {
    render(loading(), root);
    return {};
}
