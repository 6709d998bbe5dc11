// The prompt to sign in. It covers the page and leaves it mounted.
import { find, html, nothing, render } from '../core/html.js';
import { explain, signInPage } from '../core/provider.js';
import { currentPage } from '../core/router.js';
import { connection, issuers, signIn, signInFailure } from '../core/session.js';
import { visit } from '../keys/drafts.js';
import { icon } from '../parts/icons.js';

const REJECTED = 'Your token is no longer accepted. It may have expired or been revoked.';

/** @returns {() => void} opens the prompt again after the user has closed it */
export function startSignIn() {
    const dialog = find(document, '#sign-in', HTMLDialogElement);

    /** @param {string} problem */
    function draw(problem) {
        render(form(problem, (event) => void submit(event), () => dialog.close(), signInAt), dialog);
    }

    /** @param {import('../core/provider.js').Issuer} issuer */
    function signInAt(issuer) {
        draw('');
        signInPage(issuer).then(visit, (error) => draw(explain(error)));
    }

    /** @param {SubmitEvent} event */
    async function submit(event) {
        event.preventDefault();
        const field = find(dialog, 'input', HTMLInputElement);
        draw('');
        const problem = await attempt(field.value.trim());
        draw(problem);
        if (problem) {
            field.select();
        } else {
            field.value = '';
        }
    }

    function open() {
        draw(signInFailure.value || (connection.value === 'token-rejected' ? REJECTED : ''));
        if (!dialog.open) {
            dialog.showModal();
        }
    }

    const isNeeded = () => connection.value === 'needs-token' || connection.value === 'token-rejected';
    connection.onChange(() => isNeeded() ? open() : dialog.close());
    issuers.onChange(() => dialog.open && open());
    // Before the first sign-in, there is nothing behind the prompt.
    dialog.addEventListener('close', () => isNeeded() && !currentPage.value && open());
    return open;
}

/**
 * @param {string} secret
 * @returns {Promise<string>} what is wrong, or nothing
 */
async function attempt(secret) {
    // A header cannot carry other characters.
    if (!/^[!-~]{1,12288}$/.test(secret)) {
        return 'A token has up to 12,288 ASCII characters and no spaces.';
    }
    try {
        return await signIn(secret) ? ''
            : signInFailure.value || 'This token is not accepted. It may be mistyped, expired or revoked.';
    } catch (error) {
        return error instanceof Error ? error.message : String(error);
    }
}

/**
 * @param {string} problem
 * @param {(event: SubmitEvent) => void} submit
 * @param {() => void} close
 * @param {(issuer: import('../core/provider.js').Issuer) => void} signInAt
 */
function form(problem, submit, close, signInAt) {
    return html`
        <form class="stack" @submit=${submit}>
            <img src="icon.svg" alt="" width="36" height="36">
            <div>
                <h2 id="sign-in-title">Sign in to Canvass</h2>
                <p class="muted">The console shows what your token may see. It keeps the token in this tab only.</p>
            </div>
            ${issuers.value.map((issuer, index) => html`
                <button class="button primary" type="button" ?autofocus=${index === 0} @click=${() => signInAt(issuer)}>
                    Sign in with ${issuer.name}
                </button>`)}
            ${issuers.value.length > 0 ? html`<p id="sign-in-or" class="muted">or</p>` : nothing}
            <label class="field">
                <span>Token</span>
                <input class="input mono" type="password" autocomplete="off" required
                    ?autofocus=${issuers.value.length === 0}
                    aria-invalid=${problem ? 'true' : 'false'} aria-describedby="sign-in-problem">
            </label>
            <p id="sign-in-problem" class="danger toned" role="alert">${problem ? html`${icon('danger')} ${problem}` : nothing}</p>
            <button class="button ${issuers.value.length > 0 ? '' : 'primary'}">Sign in</button>
            ${currentPage.value ? html`<button class="button quiet" type="button" @click=${close}>Not now</button>` : nothing}
        </form>`;
}
