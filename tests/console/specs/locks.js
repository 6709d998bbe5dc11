// The page Locks and leases.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { test, until } from '../harness/index.js';
import { assertFitsWidth, expectTexts, goTo, importKeys, MARKUP, press, put } from '../harness/keys.js';

const OWNERS = '.owner > :last-child';

/**
 * @param {import('../harness/cluster.js').Cluster} cluster
 * @param {string} name
 * @param {string} owner
 * @param {string} [query]
 */
function take(cluster, name, owner, query = '') {
    return cluster.call('PUT', `${pathOf(name)}${query}`, { json: { owner, ttl: '10m' }, signal: AbortSignal.timeout(600_000) });
}

/** @param {string} name */
function pathOf(name) {
    return `/v1/locks64/${Buffer.from(name).toString('base64url')}`;
}

test('a lock shows its holder, token and queue in order, follows a release, and its markup stays text', async ({ cluster, open, prefix }) => {
    const name = prefix + MARKUP;
    const { token } = await take(cluster, name, `first\n${MARKUP}`);
    const waiters = Array.from({ length: 12 }, (_, index) => `waiter-${12 - index}`);
    const waits = [];
    for (const [index, owner] of waiters.entries()) {
        // If the test fails, nothing awaits these requests.
        waits.push(take(cluster, name, owner, '?wait=10m').catch(() => undefined));
        await until(async () => assert.equal((await cluster.call('GET', pathOf(name))).waiters, index + 1));
    }
    const page = await open('#/locks', { viewport: { width: 360, height: 640 } });
    await page.getByLabel('Search by prefix').fill(prefix);
    await expectTexts(page.locator('.queues tbody th'), [name]);
    await expectTexts(page.locator(OWNERS), [`first\\n${MARKUP}`, ...waiters.slice(0, 10)]);
    await expectTexts(page.locator('[data-label=Token]').first(), [String(token)]);
    assert.equal(await page.locator('.injected').count(), 0);
    await assertFitsWidth(page);
    await press(page, 'Show 2 more');
    await expectTexts(page.locator(OWNERS), [`first\\n${MARKUP}`, ...waiters]);

    await cluster.call('DELETE', pathOf(name), { headers: { 'If-Match': `"${token}"` } });
    await expectTexts(page.locator(OWNERS), waiters);
    for (const wait of waits) {
        await cluster.call('DELETE', pathOf(name), { headers: { 'If-Match': `"${(await wait).token}"` } });
    }
    await page.getByText('No lock is held').waitFor();
});

test('two long queues stay open, and a lease names its locks', async ({ cluster, open, prefix }) => {
    const { id: lease } = await cluster.call('POST', '/v1/leases', { json: { ttl: '10m' } });
    const { id: shared } = await cluster.call('POST', '/v1/leases', { json: { ttl: '10m' } });
    const names = [`${prefix}a`, `${prefix}b`];
    const waiting = new AbortController();
    for (const name of names) {
        await cluster.call('PUT', pathOf(name), { json: { owner: 'holder', lease } });
        for (let index = 0; index < 11; index++) {
            const json = { owner: `waiter-${index}`, lease: shared };
            cluster.fetch('PUT', `${pathOf(name)}?wait=10m`, { json, signal: waiting.signal }).catch(() => undefined);
        }
        await until(async () => assert.equal((await cluster.call('GET', pathOf(name))).waiters, 11));
    }
    const page = await open('#/locks');
    await page.getByLabel('Search by prefix').fill(prefix);
    await expectTexts(page.locator('.queues tbody th'), names);
    for (const owners of [23, 24]) {
        await press(page, 'Show 1 more');
        await until(async () => assert.equal(await page.locator(OWNERS).count(), owners));
    }
    waiting.abort();

    await put(cluster, `${prefix}key`, 'x', `?lease=${lease}`);
    await page.getByRole('link', { name: lease, exact: true }).first().click();
    await expectTexts(page.locator('.lease .rows a'), [...names, `${prefix}key`]);
    await expectTexts(page.locator('.lease .pager .hint'), ['1 key, 2 locks or elections']);
    await page.locator('.lease').getByRole('link', { name: names[1] }).click();
    await expectTexts(page.locator('.queues tbody th'), [names[1]]);
    await page.close();
    await cluster.call('DELETE', `/v1/leases/${shared}`);
    await cluster.call('DELETE', `/v1/leases/${lease}`);
});

test('a lease counts down, lists its keys, and is shown to have ended', async ({ cluster, open, prefix, errors }) => {
    const { id } = await cluster.call('POST', '/v1/leases', { json: { ttl: '10m' } });
    await put(cluster, prefix + MARKUP, 'x', `?lease=${id}`);
    const page = await open('#/locks/leases');
    await page.getByRole('link', { name: id, exact: true }).click();
    await expectTexts(page.locator('.lease .rows a'), [prefix + MARKUP]);

    const seconds = async () => {
        const [, minutes, rest] = /(\d+) min (\d+) s/.exec(await page.locator('.lease dd').last().innerText()) ?? [];
        return 60 * Number(minutes) + Number(rest);
    };
    // The time is shown as unknown while the leader is slow to report it.
    const first = await until(async () => {
        const shown = await seconds();
        assert.ok(shown > 0);
        return shown;
    });
    await until(async () => assert.ok(await seconds() < first));

    errors.expect(404, /\/v1\/leases\//);
    await cluster.call('DELETE', `/v1/leases/${id}`);
    await page.getByText('No such lease').waitFor();
});

test('a restricted token sees only the locks and elections of its prefixes, in pages', async ({ cluster, open, prefix }) => {
    const { id: lease } = await cluster.call('POST', '/v1/leases', { json: { ttl: '10m' } });
    const many = Array.from({ length: 52 }, (_, index) => `${prefix}b/${100 + index}`);
    await Promise.all([`${prefix}a/job`, `${prefix}secret`, ...many].map((name) => cluster.call('PUT', pathOf(name), { json: { owner: 'o', lease } })));
    await cluster.call('PUT', `/v1/elections/${prefix}b/scheduler`, { json: { candidate: 'n1', lease } });
    const token = await cluster.token(['a/', 'b/'].map((folder) => ({ right: 'lock', prefix: prefix + folder })));
    const page = await open('#/locks', { token });
    const names = page.locator('.queues tbody th');
    await expectTexts(names, [`${prefix}a/job`]);

    await page.getByRole('combobox').selectOption(`${prefix}b/`);
    await expectTexts(names, many.slice(0, 50));
    await press(page, 'Next');
    await expectTexts(names, many.slice(50));
    for (const name of many.slice(50)) {
        const { token: held } = await cluster.call('GET', pathOf(name));
        await cluster.call('DELETE', pathOf(name), { headers: { 'If-Match': `"${held}"` } });
    }
    await expectTexts(names, many.slice(0, 50));

    await page.getByLabel('Search by prefix').fill('11');
    await page.reload();
    await expectTexts(names, many.slice(10, 20));
    await page.getByLabel('Search by prefix').fill('');
    await page.getByRole('link', { name: 'Client elections' }).click();
    await expectTexts(page.locator(OWNERS), ['n1']);
    await goTo(page, '#/locks/leases');
    await page.getByText('You need the admin right').waitFor();
    await cluster.call('DELETE', `/v1/leases/${lease}`);
});

test('a restricted token finds a lock by its whole name, and by the rest after its prefix',
    async ({ cluster, open, prefix }) => {
    const { id: lease } = await cluster.call('POST', '/v1/leases', { json: { ttl: '10m' } });
    const all = ['night-shift', 'nightly', 'weekly'].map((name) => prefix + name);
    await Promise.all(all.map((name) => cluster.call('PUT', pathOf(name), { json: { owner: 'o', lease } })));
    const token = await cluster.token(['night', 'week'].map((start) => ({ right: 'lock', prefix: prefix + start })));
    const page = await open('#/locks', { token });
    /** @type {[string, string[]][]} */
    const searches = [[all[1], [all[1]]], ['-sh', [all[0]]], [`${prefix}ni`, all.slice(0, 2)], [all[2], [all[2]]]];
    for (const [typed, found] of searches) {
        await page.getByLabel('Search by prefix').fill(typed);
        await expectTexts(page.locator('.queues tbody th'), found);
    }
    assert.equal(await page.getByRole('combobox').inputValue(), `${prefix}week`);
    await cluster.call('DELETE', `/v1/leases/${lease}`);
});

test('etcdctl’s locks and elections are shown with their queues, and follow a release', async ({ cluster, open, prefix }) => {
    /** @type {import('node:child_process').ChildProcess[]} */
    const clients = [];
    /** @type {string[]} */
    let keys = [];
    try {
        for (const words of [['lock', `${prefix}nightly`], ['lock', `${prefix}nightly`], ['elect', `${prefix}scheduler`, MARKUP]]) {
            clients.push(spawn('etcdctl', [`--endpoints=${cluster.etcdUrl()}`, '--dial-timeout=1m', `--user=root:${cluster.adminToken}`, ...words],
                { stdio: ['ignore', 'ignore', 'inherit'] }));
            await until(async () => {
                const { items } = await cluster.call('GET', `/v1/kv?prefix=${prefix}`);
                keys = [...new Set([...keys, ...items.map((/** @type {{key: string}} */ { key }) => key)])];
                assert.equal(keys.length, clients.length);
            });
        }
        const page = await open('#/locks', { token: await cluster.token(['read', 'lock'].map((right) => ({ right, prefix }))) });
        await expectTexts(page.locator(OWNERS), keys.slice(0, 2));
        assert.equal(await page.getByText('No lock is held').count(), 0);
        clients[0].kill('SIGINT');
        await expectTexts(page.locator(OWNERS), [keys[1]]);
        await page.getByRole('link', { name: 'Client elections' }).click();
        await expectTexts(page.locator(`.queues tbody th, ${OWNERS}`), [`${prefix}scheduler`, MARKUP]);
    } finally {
        clients.forEach((client) => client.kill('SIGKILL'));
    }
});

test('the search for etcd’s locks pauses after 5,000 keys or 20 names, and orders a queue by age', async ({ cluster, open, prefix }) => {
    const numbered = (/** @type {string} */ start, /** @type {number} */ length) => Array.from({ length }, (_, index) => `${prefix}${start}${1000 + index}`);
    const { id: lease } = await cluster.call('POST', '/v1/leases', { json: { ttl: '10m' } });
    const names = numbered('job-', 21);
    await put(cluster, `${names[20]}/older`, '');
    await Promise.all([...names, `${prefix}long`].map((name) => put(cluster, `${name}/${lease}`, '', `?lease=${lease}`)));
    await importKeys(cluster, [...numbered('a', 5000), ...numbered('long/x', 1000)]);
    const page = await open('#/locks', { token: await cluster.token([{ right: 'read', prefix }]) });
    await page.getByText('0 locks so far').waitFor();
    await press(page, 'Next');
    await expectTexts(page.locator('.queues tbody th'), names.slice(0, 20));
    await press(page, 'Next');
    await expectTexts(page.locator(OWNERS), [`${names[20]}/older`, `${names[20]}/${lease}`]);
    await page.getByText('The queue is too long to order').waitFor();
    await cluster.call('DELETE', `/v1/kv?prefix=${prefix}`);
});
