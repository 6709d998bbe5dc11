// The manual's recipe for Keycloak, behind the load balancer.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { recipe, ROOT } from '../harness/cluster.js';
import { signIn, test, until } from '../harness/index.js';
import { expectTexts, expectTyped, FIELD, goTo, linkTo, MARKUP, press, put, save } from '../harness/keys.js';
import { startProvider } from '../harness/providers.js';

/** @typedef {import('playwright-core').Page} Page */

const BUTTON = 'Sign in with company';

/** @param {Page} page the provider's @param {string} user */
async function enter(page, user) {
    await page.locator('[name=username]').fill(user);
    await page.locator('[name=password]').fill(user);
    await press(page, 'Sign In');
}

/** @param {Page} page */
const tokenOf = (page) => page.evaluate(() => sessionStorage.getItem('canvass.token'));

test('two people of a group sign in and are named in the history, and one who leaves the group loses access',
    async ({ cluster, open, proxy, errors, prefix }) => {
    const key = `shop/${prefix}color`;
    const { url: base } = await proxy();
    const provider = await startProvider(cluster.issuerUrl(), base);
    const home = mkdtempSync(join(tmpdir(), 'canvass-login-'));
    const shell = (/** @type {string} */ script, more = {}) => promisify(execFile)('bash', ['-ec', script], {
        env: { ...process.env, PATH: `${ROOT}/bin:${process.env.PATH}`, KVCTL_HOME: home, ...more },
    });
    errors.provider = new URL(cluster.issuerUrl()).origin;
    errors.allow(400, /\/token$/);
    try {
        await shell(recipe('bash'), { KVCTL_URL: base, KVCTL_TOKEN: cluster.adminToken });
        await put(cluster, key, 'first');
        const pages = [];
        for (const user of ['ann', 'bob']) {
            const page = await open(linkTo(key), { base, token: null });
            await press(page, BUTTON);
            await enter(page, user);
            await press(page, 'Edit');
            await page.locator(FIELD).fill(`by ${user}`);
            await save(page);
            await page.getByText(/^Saved/).waitFor();
            assert.equal(new URL(page.url()).search, '');
            pages.push(page);
        }
        const [ann, bob] = pages;
        const first = await tokenOf(ann);

        const login = shell(`kvctl login --url ${base}`);
        let said = '';
        login.child.stderr?.on('data', (part) => { said += part; });
        const device = await open('', { base, token: null });
        await device.goto(await until(() => /open (\S+) and/.exec(said)?.[1] ?? assert.fail(said)));
        await enter(device, 'ann');
        await press(device, 'Yes');
        assert.match((await login).stdout, /Signed in as company\/ann/);
        const modes = readdirSync(join(home, 'logins')).map((file) => statSync(join(home, 'logins', file)).mode);
        assert.deepEqual(modes, [0o100600]);

        await press(bob, 'Edit');
        await bob.locator(FIELD).fill('unsaved');
        errors.allow(403, /\/v1\/|\/ui\/check/);
        errors.allow(401, /\/v1\/|\/ui\/check/);
        await provider.setGroups('bob', []);
        await bob.getByRole('dialog').getByText("'company/bob' is valid, but matches no identity").waitFor();
        await provider.setGroups('bob', ['/shop']);
        await bob.context().clearCookies();
        await press(bob, BUTTON);
        await enter(bob, 'bob');
        await expectTyped(bob, 'unsaved');

        const bobsFirst = await tokenOf(bob);
        await until(async () => assert.notEqual(await tokenOf(ann), first));
        await until(async () => assert.notEqual(await tokenOf(bob), bobsFirst));
        assert.match((await shell(`kvctl put ${key} shell; kvctl logout`)).stdout, /Signed out/);
        await goTo(ann, `${linkTo(key)}&view=history`);
        await expectTexts(ann.locator('.versions .author'),
            ['company/ann', 'company/bob', 'company/ann', 'file:admin']);
        await Promise.all(pages.map((page) => page.close()));
    } finally {
        await provider.stop();
        rmSync(home, { recursive: true });
    }
});

test('a sign-in that fails says why, as text, and a token still works', async ({ cluster, open, errors }) => {
    const issuer = cluster.issuerUrl();
    errors.provider = new URL(issuer).origin;
    const policy = (await cluster.fetch('HEAD', '/ui/')).headers.get('Content-Security-Policy');
    assert.deepEqual(policy?.match(/[\w-]+ [^;]*http[^;]*/g), [`connect-src 'self' ${errors.provider}`]);
    const page = await open('#/locks', { token: null });
    await page.locator('button:focus', { hasText: BUTTON }).waitFor();
    await page.getByRole('dialog').getByText('or', { exact: true }).waitFor();
    errors.expect(/CONNECTION_REFUSED/, /openid-configuration/);
    await press(page, BUTTON);
    await page.getByText('The provider does not answer').waitFor();

    const json = { issuer, authorization_endpoint: `${issuer}/auth` };
    await page.route(/openid-configuration/, (route) => route.fulfill({ json }));
    await page.route(/company\/auth/, (route) => route.fulfill({ body: 'The provider' }));
    for (const [answer, message] of [
        ['state=forged&code=stolen', 'unexpected "state"'],
        [`state=STATE&error=access_denied&error_description=${encodeURIComponent(MARKUP)}`, MARKUP],
    ]) {
        await press(page, BUTTON);
        await page.waitForURL(/company\/auth/);
        const asked = new URL(page.url()).searchParams;
        await page.goto(`${asked.get('redirect_uri')}?${answer.replace('STATE', asked.get('state') ?? '')}`);
        await page.getByRole('alert').getByText(message).waitFor();
    }
    await signIn(page, cluster.adminToken);
    await page.getByRole('heading', { name: 'Locks and leases' }).waitFor();
});
