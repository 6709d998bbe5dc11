// Shows the page that the URL fragment names: #/PAGE/PATH?QUERY.
import { confirm } from '../parts/confirm.js';
import { find } from './html.js';
import { State } from './state.js';

/**
 * @typedef {object} Route
 * @property {string} page
 * @property {string} path what follows `#/PAGE/`, still percent-encoded
 * @property {URLSearchParams} query
 */

/**
 * @typedef {object} MountedPage
 * @property {(route: Route) => void} [update] called when the route changes within the page
 * @property {(next?: Route) => boolean} [wouldLoseText] whether going there, or closing the tab, discards typed text
 */

/** @typedef {{route: Route, signal: AbortSignal}} PageContext the signal aborts when the user leaves the page */
/** @typedef {{name: string, title: string, mount: (root: HTMLElement, context: PageContext) => MountedPage}} Page */

/** The name of the page that is shown. */
export const currentPage = new State('');

/** @param {Page[]} pages the first is the default */
export function startRouter(pages) {
    const main = find(document, '#page', HTMLElement);
    let shownHash = location.hash;
    let leave = new AbortController();
    /** @type {MountedPage} */
    let mounted = {};

    function show() {
        shownHash = location.hash;
        const route = parse(shownHash);
        const page = pages.find(({ name }) => name === route.page) ?? pages[0];
        if (!page || page.name === currentPage.value) {
            mounted.update?.(route);
            return;
        }
        leave.abort();
        leave = new AbortController();
        const root = document.createElement('div');
        root.className = `page page-${page.name}`;
        main.replaceChildren(root);
        if (currentPage.value) {
            main.focus({ preventScroll: true });
            scrollTo(0, 0);
        }
        document.title = `${page.title} · Canvass`;
        currentPage.set(page.name);
        mounted = page.mount(root, { route, signal: leave.signal });
    }

    async function follow() {
        const wanted = location.hash;
        if (mounted.wouldLoseText?.(parse(wanted))) {
            history.replaceState(null, '', shownHash || '#/');
            const body = 'The text that you typed has not been saved.';
            if (!await confirm({ title: 'Discard your changes?', body, action: 'Discard', tone: 'danger' })) {
                return;
            }
            history.replaceState(null, '', wanted || '#/');
        }
        show();
    }

    addEventListener('hashchange', () => void follow());
    addEventListener('beforeunload', (event) => mounted.wouldLoseText?.() && event.preventDefault());
    show();
}

/**
 * @param {string} hash
 * @returns {Route}
 */
function parse(hash) {
    const [, page = '', path = '', query = ''] = /^#\/([^/?]*)\/?([^?]*)\??(.*)$/s.exec(hash) ?? [];
    return { page, path, query: new URLSearchParams(query) };
}
