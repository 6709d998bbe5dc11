// Everything around the page: the header, the notices and the token prompt.
import { token } from '../core/api.js';
import { find, html, nothing, render } from '../core/html.js';
import { currentPage } from '../core/router.js';
import { connection, identity, signOut } from '../core/session.js';
import { text } from '../parts/text.js';

/** @param {import('../core/router.js').Page[]} pages */
export function startFrame(pages) {
    const draw = () => {
        document.body.dataset['connection'] = connection.value;
        render(header(pages), find(document, '#header', HTMLElement));
    };
    [connection, identity, currentPage].forEach((state) => state.onChange(draw));
    draw();
}

/** @param {import('../core/router.js').Page[]} pages */
function header(pages) {
    return html`
        <a class="brand" href="#/cluster"><img src="icon.svg" alt="" width="22" height="22">Canvass</a>
        <nav aria-label="Pages">
            ${pages.map(({ name, title }) => html`
                <a href="#/${name}" aria-current=${name === currentPage.value ? 'page' : nothing}>${title}</a>`)}
        </nav>
        <div class="account">
            ${identity.value.authentication ? text(identity.value.principal) : nothing}
            ${token.get() === null ? nothing : html`<button class="button small" @click=${signOut}>Sign out</button>`}
        </div>`;
}
