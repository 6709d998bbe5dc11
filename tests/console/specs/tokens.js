import assert from 'node:assert/strict';
import { signIn, test } from '../harness/index.js';
import { expectTexts, FIELD, put } from '../harness/keys.js';
import { verdict } from '../harness/views.js';

test('a wrong token is refused, a right one lasts for the tab, and signing out asks before it discards an edit', async ({ cluster, open }) => {
    const page = await open('#/cluster', { token: null });
    const field = page.getByLabel('Token', { exact: true });
    for (const [token, message] of [['wrong', 'This token is not accepted'], ['tökén €', 'ASCII characters']]) {
        await field.fill(token);
        await field.press('Enter');
        await page.getByRole('alert').getByText(message).waitFor();
        assert.equal(await field.inputValue(), token);
    }
    await signIn(page, ` ${cluster.adminToken} `);
    await verdict(page, 'Healthy').waitFor();
    await page.reload();
    await verdict(page, 'Healthy').waitFor();

    await page.evaluate(() => { location.hash = '#/keys/?view=new'; });
    await page.locator(FIELD).fill('unsaved');
    await page.getByRole('button', { name: 'Sign out' }).click();
    await Promise.all([page.waitForEvent('load'), page.getByRole('button', { name: 'Discard and sign out' }).click()]);
    await field.waitFor();
    assert.equal(await page.locator('main').innerText(), '');
    assert.equal(await page.evaluate(() => sessionStorage.length), 0);
});

test('a token without the monitor right is told so, and is offered no action', async ({ cluster, open, prefix }) => {
    const page = await open('#/cluster', { token: await cluster.token([{ right: 'read', prefix }]) });
    await page.getByText('You need the monitor right to see the cluster').waitFor();
    assert.equal(await page.getByRole('main').getByRole('button').count(), 0);
    await page.getByRole('link', { name: 'Elections' }).click();
    await page.getByText('You need the monitor right to see elections').waitFor();
});

test('a token without the monitor right starts at its keys or locks', async ({ cluster, open, prefix }) => {
    await put(cluster, `${prefix}app/color`, 'green');
    const read = (/** @type {string} */ folder) => ({ right: 'read', prefix: prefix + folder });
    const page = await open('', { token: null });
    await signIn(page, await cluster.token([read('app/eu/'), read('app/')]));
    await expectTexts(page.locator('.rows .mono'), ['color']);

    const several = await open('', { token: await cluster.token([read('app/'), read('web/')]) });
    await expectTexts(several.locator('.rows .mono'), [`${prefix}app/`, `${prefix}web/`]);
    const locks = await open('', { token: await cluster.token([{ right: 'lock', prefix }]) });
    await locks.getByRole('heading', { name: 'Locks and leases' }).waitFor();
    await verdict(await open(''), 'Healthy').waitFor();
});

test('a monitor may only look and check, and its revocation brings the prompt back over the page', async ({ cluster, open, errors }) => {
    const token = await cluster.token([{ right: 'monitor' }]);
    const page = await open('#/cluster', { token });
    await verdict(page, 'Healthy').waitFor();
    assert.deepEqual(await page.getByRole('main').getByRole('button').allInnerTexts(), Array(3).fill('Safe to stop?'));
    await page.getByRole('button', { name: 'Safe to stop kv-2?' }).click();
    await page.getByRole('dialog').getByText('Yes, it is safe to stop').waitFor();

    const table = await page.locator('.members table').elementHandle();
    const { principal } = await cluster.call('GET', '/v1/auth/whoami', { token });
    errors.allow(401, /\/v1\/cluster\/(status|elections|members)/);
    await cluster.call('DELETE', `/v1/auth/tokens/${principal.replace('token:', '')}`);
    await page.getByText('Your token is no longer accepted').waitFor();
    await page.getByRole('button', { name: 'Not now' }).click();
    await page.getByRole('dialog').getByText('Sign in again to repeat the check').waitFor();
    await page.getByRole('button', { name: 'Close' }).click();
    await verdict(page, 'State unknown').waitFor();
    await page.getByRole('button', { name: 'Sign out' }).waitFor();

    await page.getByRole('button', { name: 'Sign in again' }).click();
    await signIn(page, cluster.adminToken);
    await page.getByRole('button', { name: 'Transfer leadership' }).waitFor();
    assert.ok(await table?.evaluate((element) => element.isConnected), 'The page was mounted again');
});

test('if a proxy refuses the API, the console says so, and starts when that ends', async ({ open, errors }) => {
    const page = await open('#/cluster');
    await verdict(page, 'Healthy').waitFor();
    errors.expect(403, /\/v1\/auth\/check/);
    await page.route('**/v1/auth/check', (route) => route.fulfill({ status: 403, body: 'Forbidden' }));
    await page.reload();
    await page.getByRole('alert').filter({ hasText: 'The console cannot start' }).getByText('status 403').waitFor();
    await page.unrouteAll({ behavior: 'wait' });
    await verdict(page, 'Healthy').waitFor();
});
