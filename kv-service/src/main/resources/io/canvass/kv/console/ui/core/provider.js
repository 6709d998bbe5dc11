// Signs in at an OpenID Connect provider, with the authorization code flow and PKCE. The ID token becomes the token.
// All state is in the tab, so any node can serve any step.
import * as oauth from '../lib/oauth4webapi.js';
import { token } from './api.js';

const BEGUN = 'canvass.sign-in';
const LOGIN = 'canvass.login';
const TIMEOUT_MS = 10_000;
const RETRY_MS = 5000;

/** @typedef {{name: string, url: string, clientId: string, scope: string}} Issuer */
/** @typedef {{server: oauth.AuthorizationServer, client: oauth.Client, scope?: string}} Provider */
/** @typedef {Provider & {state: string, nonce: string, verifier: string, hash: string}} Begun */
/** @typedef {Provider & {idToken: string, refreshToken?: string, renewAt: number, expiresAt: number}} Login */

/** @type {Promise<void> | undefined} */
let renewal;

const ownAddress = () => location.origin + location.pathname.replace(/index\.html$/, '');

/** @param {string} issuer a node allows plain HTTP only on loopback */
function options(issuer) {
    return { signal: AbortSignal.timeout(TIMEOUT_MS), [oauth.allowInsecureRequests]: issuer.startsWith('http:') };
}

/**
 * Begins a sign-in, and returns the provider's page for it.
 *
 * @param {Issuer} issuer
 */
export async function signInPage({ url, clientId, scope }) {
    if (!isSecureContext) {
        throw new Error('Open the console over HTTPS.');
    }
    const discovery = await oauth.discoveryRequest(new URL(url), options(url));
    const server = await oauth.processDiscoveryResponse(new URL(url), discovery);
    const page = new URL(server.authorization_endpoint ?? '');
    if (!['https:', new URL(url).protocol].includes(page.protocol)) {
        throw new Error('The provider\'s page does not use HTTPS.');
    }
    /** @type {Begun} */
    const begun = {
        server,
        client: { client_id: clientId },
        scope,
        state: oauth.generateRandomState(),
        nonce: oauth.generateRandomNonce(),
        verifier: oauth.generateRandomCodeVerifier(),
        hash: location.hash,
    };
    Object.entries({
        client_id: clientId,
        redirect_uri: ownAddress(),
        response_type: 'code',
        scope,
        state: begun.state,
        nonce: begun.nonce,
        code_challenge: await oauth.calculatePKCECodeChallenge(begun.verifier),
        code_challenge_method: 'S256',
    }).forEach(([name, value]) => page.searchParams.set(name, value));
    sessionStorage.setItem(BEGUN, JSON.stringify(begun));
    return page;
}

/** Gets the token if the provider has just sent the user back, and returns to the view that the user had left. */
export async function finishSignIn() {
    const answer = new URLSearchParams(location.search);
    /** @type {Begun | null} */
    const begun = JSON.parse(sessionStorage.getItem(BEGUN) ?? 'null');
    if (!begun || !answer.has('state')) {
        return;
    }
    const { server, client, state, nonce, verifier, hash } = begun;
    sessionStorage.removeItem(BEGUN);
    history.replaceState(null, '', ownAddress() + hash);
    const code = oauth.validateAuthResponse(server, client, answer, state);
    const response = await oauth.authorizationCodeGrantRequest(
        server, client, oauth.None(), code, ownAddress(), verifier, options(server.issuer));
    keep(begun, await oauth.processAuthorizationCodeResponse(server, client, response, { expectedNonce: nonce }));
}

/**
 * @param {Provider & {refreshToken?: string}} before
 * @param {oauth.TokenEndpointResponse} tokens
 */
function keep({ server, client, scope, refreshToken }, tokens) {
    const claims = oauth.getValidatedIdTokenClaims(tokens);
    if (!claims || !tokens.id_token) {
        throw new Error('The provider returned no ID token.');
    }
    const lifeMs = (claims.exp - claims.iat) * 1000;
    store({
        server,
        client,
        scope,
        idToken: tokens.id_token,
        refreshToken: tokens.refresh_token ?? refreshToken,
        renewAt: Date.now() + lifeMs * 0.75,
        expiresAt: Date.now() + lifeMs,
    });
    token.set(tokens.id_token);
}

/** @param {Login} login */
function store(login) {
    sessionStorage.setItem(LOGIN, JSON.stringify(login));
}

/** Renews the token in the background if that is due. Waits for the result only if the token has expired. */
export async function renewIfDue() {
    /** @type {Login | null} */
    const login = JSON.parse(sessionStorage.getItem(LOGIN) ?? 'null');
    if (login?.idToken !== token.get()) {
        sessionStorage.removeItem(LOGIN);
    } else if (login.refreshToken && Date.now() >= login.renewAt) {
        renewal ??= renew(login, login.refreshToken).finally(() => { renewal = undefined; });
        await (Date.now() >= login.expiresAt ? renewal : undefined);
    }
}

/**
 * A failure shows when the node refuses the old token.
 *
 * @param {Login} login
 * @param {string} refreshToken
 */
async function renew(login, refreshToken) {
    const isCurrent = () => login.idToken === token.get();
    try {
        const tokens = await refresh(login, refreshToken);
        if (isCurrent()) {
            keep(login, tokens);
        }
    } catch (error) {
        const ended = error instanceof oauth.ResponseBodyError && error.error === 'invalid_grant';
        if (isCurrent()) {
            store({ ...login, refreshToken: ended ? undefined : refreshToken, renewAt: Date.now() + RETRY_MS });
        }
    }
}

/**
 * Entra needs the scope again. Other providers refuse it if they have granted only a part (RFC 6749, section 6).
 *
 * @param {Provider} provider
 * @param {string} refreshToken
 * @returns {Promise<oauth.TokenEndpointResponse>}
 */
async function refresh({ server, client, scope }, refreshToken) {
    const response = await oauth.refreshTokenGrantRequest(server, client, oauth.None(), refreshToken,
        { ...options(server.issuer), additionalParameters: scope ? { scope } : {} });
    return oauth.processRefreshTokenResponse(server, client, response).catch((error) => {
        if (scope && error instanceof oauth.ResponseBodyError && error.error === 'invalid_scope') {
            return refresh({ server, client }, refreshToken);
        }
        throw error;
    });
}

/** @param {unknown} error of a step of the sign-in */
export function explain(error) {
    if (error instanceof oauth.AuthorizationResponseError || error instanceof oauth.ResponseBodyError) {
        return `The provider refused the sign-in: ${error.error_description ?? error.error}`;
    }
    return error instanceof TypeError || error instanceof DOMException
        ? `The provider does not answer, or does not allow the origin ${location.origin}. A token still works.`
        : `The sign-in failed: ${error instanceof Error ? error.message : String(error)}`;
}
