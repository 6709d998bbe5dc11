// Shows the page that the URL fragment names: #/PAGE/PATH?QUERY.
import { find } from './html.js';
import { State } from './state.js';

/**
 * @typedef {object} Route
 * @property {string} page
 * @property {string} path what follows `#/PAGE/`, still percent-encoded
 * @property {URLSearchParams} query
 */

/** @typedef {{update?: (route: Route) => void}} MountedPage `update` is called when the route changes within the page */
/** @typedef {{route: Route, signal: AbortSignal}} PageContext the signal aborts when the user leaves the page */
/** @typedef {{name: string, title: string, mount: (root: HTMLElement, context: PageContext) => MountedPage}} Page */

/** The name of the page that is shown. */
export const currentPage = new State('');

/**
 * @param {Page[]} pages
 * @param {() => string | undefined} home the fragment to open if the URL names no page; by default the first page
 */
export function startRouter(pages, home) {
    const main = find(document, '#page', HTMLElement);
    let leave = new AbortController();
    /** @type {MountedPage} */
    let mounted = {};

    function show() {
        const route = parse(location.hash);
        const named = pages.find(({ name }) => name === route.page);
        const start = named ? undefined : home();
        if (start) {
            location.replace(start);
            return;
        }
        const page = named ?? pages[0];
        if (page.name === currentPage.value) {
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

    addEventListener('hashchange', show);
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
