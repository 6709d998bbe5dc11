// What proxies do to the console. The other files also run behind the load balancer.
import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { INSECURE_HOST } from '../harness/browser.js';
import { signIn, test, until } from '../harness/index.js';
import { expectTexts, FIELD, goTo, importKeys, linkTo, press, put, save, stored, WRITES } from '../harness/keys.js';
import { example } from '../harness/nginx.js';
import { verdict } from '../harness/views.js';

/** @typedef {import('playwright-core').Page} Page */

const HOST = 'proxy_set_header Host $http_host;';

/**
 * Makes the page check its session now, and returns the node that answered.
 * @param {Page} page
 */
async function check(page) {
    const [response] = await Promise.all([
        page.waitForResponse(/auth\/check/),
        page.evaluate(async (module) => (await import(module)).requests.dispatchEvent(new Event('doubt')), './core/api.js'),
    ]);
    return (await response.json()).node;
}

/**
 * Returns a function that lists every text that the element has had since now.
 * @param {import('playwright-core').Locator} target
 */
async function record(target) {
    const texts = await target.evaluateHandle((element) => {
        const seen = new Set([element.textContent?.trim()]);
        new MutationObserver(() => seen.add(element.textContent?.trim())).observe(element, { subtree: true, childList: true, characterData: true });
        return seen;
    });
    return () => texts.evaluate((seen) => [...seen]);
}

/** @param {Page} page @param {string} value */
async function edit(page, value) {
    await press(page, 'Edit');
    await page.locator(FIELD).fill(value);
}

/** @param {Page} page */
async function expectSaved(page) {
    await save(page);
    await page.getByText(/^Saved/).waitFor();
}

test('editors, pages, history and recent changes stay as they are while the answering node changes', async ({ cluster, open, prefix }) => {
    await importKeys(cluster, Array.from({ length: 101 }, (_, index) => `${prefix}k${100 + index}`));
    const key = `${prefix}k200`;
    const page = await open(`#/keys/${prefix}`);
    /** @param {string} selector */
    const outlastsAllNodes = async (selector) => {
        const element = await page.waitForSelector(selector);
        const nodes = new Set();
        await until(async () => assert.equal(nodes.add(await check(page)).size, 3));
        assert.ok(await element.evaluate(({ isConnected }) => isConnected), `${selector} was replaced`);
    };
    await page.getByText('Live', { exact: true }).waitFor();
    await put(cluster, key, '');
    await outlastsAllNodes('.changes');

    await press(page, 'Next');
    await expectTexts(page.locator('.rows .mono'), ['k200']);
    await page.locator('.rows a').click();
    await edit(page, 'jdbc:');
    await outlastsAllNodes(FIELD);
    await page.keyboard.type('postgresql');
    await expectSaved(page);
    assert.equal((await stored(cluster, key))?.text, 'jdbc:postgresql');
    await expectTexts(page.locator('.rows .mono'), ['k200']);

    await put(cluster, `${prefix}leased`, 'x', '?ttl=10m');
    for (const [fragment, selector] of [[`${linkTo(key)}&view=history`, '.versions'], ['#/keys/?view=new', FIELD],
        ['#/locks/leases', '.leases'], ['#/elections', 'details'], ['#/cluster', '.members th a']]) {
        await goTo(page, fragment);
        await outlastsAllNodes(selector);
    }
    await page.getByText('Load balancer').waitFor();
    assert.equal(await page.getByText('this node').count(), 0);
});

test('a node that hangs behind the load balancer does not disconnect the page', async ({ cluster, open, proxy, errors }) => {
    const [node] = await cluster.followers();
    const nginx = await proxy();
    const page = await open('#/cluster', { base: nginx.url });
    await page.getByText('Load balancer').waitFor();
    await verdict(page, 'Healthy').waitFor();
    const notices = await record(page.locator('#notices'));
    const verdicts = await record(page.locator('.verdict h2'));

    await Promise.all([page.waitForEvent('requestfailed'), cluster.pause(node)]);
    await verdict(page, `kv-${node} is unreachable`).waitFor();
    assert.deepEqual(await notices(), ['']);
    assert.ok(!(await verdicts()).includes('State unknown'));

    errors.expect(/net::ERR_/, /\/v1\//);
    await nginx.stop();
    await page.getByText('No node answers through the load balancer').waitFor();
});

// A partition needs root, so this test gives every third request the answer of a node that is cut off.
test('a node that is cut off neither signs the user out nor takes over the first line', async ({ cluster, open }) => {
    const page = await open('#/cluster');
    await page.getByText('Load balancer').waitFor();
    await verdict(page, 'Healthy').waitFor();
    const verdicts = await record(page.locator('.verdict h2'));
    const status = await cluster.call('GET', '/v1/cluster/status');
    status.members[1].state = status.members[2].state = 'unreachable';
    const alone = { ...status, leader: null, quorum: { ...status.quorum, reachable: 1 } };
    let statuses = 0;
    let checks = 0;
    await page.route(/cluster\/status/, (route) => statuses++ % 3 ? route.fallback() : route.fulfill({ json: alone }));
    await page.route(/auth\/check/, (route) => checks++ % 3 ? route.fallback() : route.fulfill({ json: { accepted: false } }));

    await check(page);
    await until(() => assert.ok(statuses > 2 && checks > 1));
    assert.doesNotMatch(String(await verdicts()), /No leader|State unknown/);
});

test('a key is saved over plain HTTP by host name, whatever the proxy sends as Host, and with a path prefix', async ({ cluster, open, proxy, prefix }) => {
    await put(cluster, `${prefix}a`, 'old');
    for (const line of ['', 'proxy_set_header Host $host;']) {
        const { url } = await proxy({ [HOST]: line, 'location /': 'location /kv/', 'http://canvass': 'http://canvass/' });
        const page = await open(linkTo(`${prefix}a`), { base: `${url}/kv`, host: INSECURE_HOST });
        await edit(page, line);
        await expectSaved(page);
        assert.equal((await stored(cluster, `${prefix}a`))?.text, line);
    }
});

test('behind basic authentication, a token signs in and saves', async ({ cluster, open, proxy, prefix }) => {
    const { url, folder } = await proxy({ [HOST]: HOST + example('auth_basic') });
    writeFileSync(join(folder, 'canvass.htpasswd'), 'ada:{PLAIN}secret\n');
    assert.equal((await fetch(`${url}/ui/`)).status, 401);
    await put(cluster, `${prefix}a`, 'old');
    const page = await open(linkTo(`${prefix}a`), { base: url.replace('//', '//ada:secret@'), token: null });
    await signIn(page, cluster.adminToken);
    await edit(page, 'new');
    await expectSaved(page);
    assert.equal((await stored(cluster, `${prefix}a`))?.text, 'new');
});

test('a proxy’s expired login and its size limit are named, and the typed text is kept', async ({ cluster, open, proxy, prefix, errors }) => {
    const answers = ['302 /login', '401', '403', '200 "<h1>Sign in</h1>"'];
    const rules = answers.map((answer, index) => `if (-f /etc/nginx/expired-${index}) { return ${answer}; }`).join(' ');
    const { url, folder } = await proxy({ 'client_max_body_size 0;': `client_max_body_size 10; default_type text/html; ${rules}` });
    await put(cluster, `${prefix}a`, 'old');
    const page = await open(linkTo(`${prefix}a`), { base: url });
    await edit(page, 'typed');
    const notices = await record(page.locator('#notices'));
    [401, 403].forEach((status) => errors.expect(status, /\/v1\//));
    const wake = () => page.evaluate(() => document.dispatchEvent(new Event('visibilitychange')));
    for (const index of answers.keys()) {
        writeFileSync(join(folder, `expired-${index}`), '');
        await wake();
        await page.getByText('A proxy asks you to sign in again').waitFor();
        rmSync(join(folder, `expired-${index}`));
        await wake();
        await page.locator('body[data-connection=ready]').waitFor();
    }
    assert.doesNotMatch(String(await notices()), /answer/);
    await expectSaved(page);
    assert.equal((await stored(cluster, `${prefix}a`))?.text, 'typed');

    errors.expect(413, WRITES);
    await edit(page, 'more than ten bytes');
    await save(page);
    await page.getByText('A proxy answered with status 413').waitFor();
});

test('seven visible windows all follow a change, and the one in use is live', async ({ cluster, open, prefix }) => {
    const first = await open(`#/keys/${prefix}`, { host: INSECURE_HOST, viewport: { width: 900, height: 400 } });
    const windows = [first];
    await first.getByText('Live', { exact: true }).waitFor();
    while (windows.length < 7) {
        const page = await first.context().newPage();
        await page.addInitScript((token) => sessionStorage.setItem('canvass.token', token), cluster.adminToken);
        await page.goto(first.url());
        await page.getByText('Live', { exact: true }).waitFor();
        windows.push(page);
    }
    await put(cluster, `${prefix}a`, 'x');
    for (const page of windows) {
        await expectTexts(page.locator('.rows .mono'), ['a']);
    }
    await first.getByText('Updated every second').click();
    await first.getByText('Live', { exact: true }).waitFor();
});
