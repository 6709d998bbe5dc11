// Two OpenID Connect providers with the manual's client: Keycloak, and a small imitation of it.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { createHash, generateKeyPairSync, randomUUID, sign } from 'node:crypto';
import { once } from 'node:events';
import { openSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { recipe } from './cluster.js';
import { WAIT_MILLIS } from './until.js';

const TOKEN_SECONDS = 4;
const SCOPE = 'openid profile email';
const KEY = generateKeyPairSync('rsa', { modulusLength: 2048 });
const KEY_ID = randomUUID();

/**
 * @typedef {object} Provider Its users ann and bob are in the group /shop. A user's password is the name.
 * @property {(user: string, groups: string[]) => Promise<unknown>} setGroups
 * @property {() => Promise<unknown>} stop
 */

/** @param {string} issuer @param {string} origin the console's */
export function startProvider(issuer, origin) {
    const client = JSON.parse(recipe('json').replace('https://kv.example.net', origin));
    const home = process.env.CANVASS_KEYCLOAK;
    return home ? keycloak(home, new URL(issuer), client) : imitation(issuer, client);
}

/** @param {string} home @param {URL} issuer @param {object} client @returns {Promise<Provider>} */
async function keycloak(home, { origin, port }, client) {
    rmSync(join(home, 'data'), { recursive: true, force: true });
    const password = randomUUID();
    const log = openSync(join(home, 'output.log'), 'w');
    const env = { ...process.env, KC_BOOTSTRAP_ADMIN_USERNAME: 'admin', KC_BOOTSTRAP_ADMIN_PASSWORD: password };
    const child = spawn('sh', ['bin/kc.sh', 'start-dev', '--http-host=127.0.0.1', `--http-port=${port}`],
        { cwd: home, env: { ...env, JAVA_OPTS_APPEND: '-XX:TieredStopAtLevel=1' }, stdio: ['ignore', log, log] });
    const exited = once(child, 'exit');
    child.unref();
    process.once('exit', () => child.kill('SIGKILL'));
    const body = new URLSearchParams({ grant_type: 'password', client_id: 'admin-cli', username: 'admin', password });
    const logIn = () => fetch(`${origin}/realms/master/protocol/openid-connect/token`, { method: 'POST', body });
    for (const end = Date.now() + 5 * WAIT_MILLIS; !(await logIn().catch(() => undefined))?.ok; await sleep(1000)) {
        assert.ok(Date.now() < end && child.exitCode === null, `Keycloak did not start. See ${home}/output.log`);
    }
    /** @param {string} method @param {string} path @param {object} [json] */
    async function admin(method, path, json) {
        const { access_token: token } = await (await logIn()).json();
        const headers = { Authorization: `Bearer ${token}`, 'Content-Type': 'application/json' };
        const response = await fetch(`${origin}/admin/realms${path}`, { method, headers, body: JSON.stringify(json) });
        assert.ok(response.ok, await response.text());
    }
    const users = ['ann', 'bob'].map((name) => ({
        id: name, username: name, firstName: name, lastName: name, email: `${name}@example.net`, enabled: true,
        groups: ['/shop'], credentials: [{ type: 'password', value: name }],
    }));
    await admin('POST', '', {
        realm: 'company', enabled: true, accessTokenLifespan: TOKEN_SECONDS, revokeRefreshToken: true,
        groups: [{ id: 'shop', name: 'shop' }], users,
    });
    await admin('POST', '/company/clients', client);
    return {
        setGroups: (user, groups) => admin(groups.length > 0 ? 'PUT' : 'DELETE', `/company/users/${user}/groups/shop`),
        stop: () => {
            child.kill('SIGKILL');
            return exited;
        },
    };
}

/** @param {string} iss @param {{clientId: string, redirectUris: string[]}} client @returns {Promise<Provider>} */
async function imitation(iss, { clientId, redirectUris }) {
    const groups = new Map([['ann', ['/shop']], ['bob', ['/shop']]]);
    /** @type {Map<string, Record<string, string>>} by code or refresh token, each of which works once */
    const grants = new Map();
    const grant = (/** @type {Record<string, string>} */ fields, code = randomUUID()) => {
        grants.set(code, fields);
        return code;
    };

    /** @param {Record<string, string>} form */
    function tokens({ code, device_code: device, refresh_token: refresh, code_verifier: verifier = '', scope }) {
        const { username, nonce, code_challenge: challenge } = grants.get(code ?? device ?? refresh) ?? {};
        if (!username) return { error: challenge ? 'authorization_pending' : 'invalid_grant' };
        // For ann it needs the scope again, like Entra. It has granted bob only a part, so he may not ask for all.
        if (refresh && username === 'ann' && scope !== SCOPE) return { error: 'invalid_request' };
        if (refresh && username === 'bob' && scope) return { error: 'invalid_scope' };
        assert.ok(refresh || challenge === createHash('sha256').update(verifier).digest('base64url'));
        grants.delete(code ?? device ?? refresh);
        const iat = Math.floor(Date.now() / 1000);
        const person = { sub: `id-${username}`, preferred_username: username, groups: groups.get(username) };
        const claims = { iss, aud: clientId, iat, exp: iat + TOKEN_SECONDS, nonce, ...person };
        const signed = [{ alg: 'RS256', kid: KEY_ID }, claims]
            .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
        const jwt = `${signed}.${sign('sha256', Buffer.from(signed), KEY.privateKey).toString('base64url')}`;
        return { token_type: 'Bearer', access_token: 'opaque', id_token: jwt, refresh_token: grant({ username }) };
    }

    /** @type {Record<string, (form: Record<string, string>) => object | string>} JSON, a page or a redirect */
    const routes = {
        'openid-configuration': () => ({
            issuer: iss, jwks_uri: `${iss}/certs`, authorization_endpoint: `${iss}/auth`,
            token_endpoint: `${iss}/token`, device_authorization_endpoint: `${iss}/device`,
        }),
        certs: () => ({ keys: [{ ...KEY.publicKey.export({ format: 'jwk' }), kid: KEY_ID }] }),
        token: tokens,
        device(form) {
            const code = grant(form);
            const page = `${iss}/auth?device=${code}`;
            return { device_code: code, user_code: 'ABCD', verification_uri_complete: page, interval: 1 };
        },
        auth(form) {
            if (!form.username) return '<form method=post><input name=username><input name=password><button>Sign In';
            if (form.device) {
                Object.assign(grants.get(form.device) ?? {}, form);
                return '<button>Yes</button>';
            }
            assert.ok(redirectUris.includes(form.redirect_uri));
            return new URL(`?code=${grant(form)}&state=${form.state}`, form.redirect_uri);
        },
    };
    const server = createServer(async (request, response) => {
        const url = new URL(request.url ?? '', iss);
        const form = Object.fromEntries([...url.searchParams, ...new URLSearchParams(await text(request))]);
        const answer = routes[url.pathname.split('/').pop() ?? '']?.(form) ?? '';
        const json = { 'Content-Type': 'application/json', 'Access-Control-Allow-Origin': '*' };
        if (answer instanceof URL) response.writeHead(302, { Location: answer.href }).end();
        else if (typeof answer === 'string') response.writeHead(200, { 'Content-Type': 'text/html' }).end(answer);
        else response.writeHead('error' in answer ? 400 : 200, json).end(JSON.stringify(answer));
    }).listen(Number(new URL(iss).port), '127.0.0.1');
    await once(server, 'listening');
    return {
        setGroups: async (user, names) => groups.set(user, names),
        stop: async () => server.close().closeAllConnections(),
    };
}
