import { html } from '../core/html.js';

const CIRCLE = 'M14.25 8a6.25 6.25 0 1 1-12.5 0 6.25 6.25 0 0 1 12.5 0z';

// Strokes on a grid of 16 by 16.
const PATHS = {
    ok: `${CIRCLE}M5.4 8.2l1.8 1.8 3.4-3.8`,
    info: `${CIRCLE}M8 7.5V11M8 5v.01`,
    warn: 'M7.1 2.5 1.6 12.2a1 1 0 0 0 .9 1.5h11a1 1 0 0 0 .9-1.5L8.9 2.5a1 1 0 0 0-1.8 0zM8 6.3V9M8 11.3v.01',
    danger: 'M5.4 1.75h5.2l3.65 3.65v5.2l-3.65 3.65H5.4L1.75 10.6V5.4zM8 4.8v3.7M8 11v.01',
    clock: `${CIRCLE}M8 4.5V8l2.3 1.5`,
    check: 'm3 8.5 3.3 3.3L13 4.5',
    cross: 'm4 4 8 8M12 4l-8 8',
    minus: 'M4 8h8',
    plus: 'M3 8h10M8 3v10',
    chevron: 'm6 3.5 4.5 4.5L6 12.5',
    transfer: 'M2.5 5h11M11 2.5 13.5 5 11 7.5M13.5 11h-11M5 8.5 2.5 11 5 13.5',
    download: 'M8 2v8M4.8 7 8 10.2 11.2 7M2.5 11v2.5h11V11',
    external: 'M5 11l6.5-6.5M6 4.5h5.5V10',
    search: 'M11.5 7a4.5 4.5 0 1 1-9 0 4.5 4.5 0 0 1 9 0zM10.3 10.3 13.5 13.5',
    folder: 'M1.75 4a1 1 0 0 1 1-1h3.2l1.6 1.8h5.7a1 1 0 0 1 1 1V12a1 1 0 0 1-1 1H2.75a1 1 0 0 1-1-1z',
    file: 'M9 1.75H4.25a1 1 0 0 0-1 1v10.5a1 1 0 0 0 1 1h7.5a1 1 0 0 0 1-1V5.5zM9 1.75V5.5h3.75',
    lock: 'M4 7h8a1 1 0 0 1 1 1v5a1 1 0 0 1-1 1H4a1 1 0 0 1-1-1V8a1 1 0 0 1 1-1zM5.25 7V4.75a2.75 2.75 0 0 1 5.5 0V7',
    edit: 'm10.5 3 2.5 2.5M2.5 13.5l.6-3.1 8.3-8.3 2.5 2.5-8.3 8.3z',
    trash: 'M2.5 4.25h11M6 4V2.25h4V4M4 4.5l.6 9.25h6.8L12 4.5',
    copy: 'M5.5 5.5h8v8h-8zM10.5 5.5v-3h-8v8h3',
    crown: 'M3.2 12.5h9.6L14 5l-3.4 2.5L8 3.2 5.4 7.5 2 5z',
    shield: 'M8 1.75 2.75 3.6v4.2c0 3 2.1 5.3 5.25 6.45 3.15-1.15 5.25-3.45 5.25-6.45V3.6zM5.8 8l1.6 1.6 2.9-3.2',
    eye: 'M1.5 8S3.8 3.5 8 3.5 14.5 8 14.5 8 12.2 12.5 8 12.5 1.5 8 1.5 8zM9.8 8a1.8 1.8 0 1 1-3.6 0 1.8 1.8 0 0 1 3.6 0z',
    user: 'M10.75 5a2.75 2.75 0 1 1-5.5 0 2.75 2.75 0 0 1 5.5 0zM2.75 14c.4-2.5 2.4-3.8 5.25-3.8s4.85 1.3 5.25 3.8',
    server: 'M2.25 2.75h11.5v4.5H2.25zM2.25 8.75h11.5v4.5H2.25zM4.75 5v.01M4.75 11v.01',
};

/** @typedef {keyof typeof PATHS} IconName */

/**
 * Icons are decoration: text beside them carries the meaning.
 *
 * @param {IconName} name
 */
export function icon(name) {
    return html`<svg class="icon" viewBox="0 0 16 16" aria-hidden="true"><path d=${PATHS[name]}></path></svg>`;
}

/** @param {IconName} name */
export function iconPath(name) {
    return PATHS[name];
}
