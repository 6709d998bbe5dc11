// Changing keys. Nothing is overwritten unseen, and no typed text is lost.
import assert from 'node:assert/strict';
import { INSECURE_HOST } from '../harness/browser.js';
import { signIn, test } from '../harness/index.js';
import { expectTexts, expectTyped, FIELD, goTo, linkTo, pathOf, press, put, save, stored, WRITES }
    from '../harness/keys.js';

const CONTENT = 'pre.value-text';

/** @param {import('../harness/cluster.js').Cluster} cluster @param {string} token */
async function revoke(cluster, token) {
    const { principal } = await cluster.call('GET', '/v1/auth/whoami', { token });
    await cluster.call('DELETE', `/v1/auth/tokens/${principal.replace('token:', '')}`);
}

test('an edit that meets a concurrent change shows both, and overwrites nothing unseen', async ({ cluster, open, prefix, errors }) => {
    const key = `${prefix}color`;
    await put(cluster, key, 'green');
    const page = await open(linkTo(key), { host: INSECURE_HOST });
    assert.equal(await page.evaluate(() => isSecureContext), Boolean(process.env.CANVASS_CONSOLE_SOURCES));
    await press(page, 'Edit');
    await page.locator(FIELD).fill('mine');

    // While the page is paused, only the condition of the write can notice the change.
    await press(page, 'Pause');
    // A read from before the pause may still be on its way, so the change comes only after the click.
    await page.route(WRITES, (route) => put(cluster, key, 'theirs').then(() => route.continue()), { times: 1 });
    errors.expect(412, WRITES);
    await save(page);
    await page.getByText('This key was changed while you were editing').waitFor();
    await expectTexts(page.locator(CONTENT), ['theirs']);
    await expectTyped(page, 'mine');
    assert.equal((await stored(cluster, key))?.text, 'theirs');

    // The confirmation covers only the revision that it names.
    await press(page, 'Resume');
    await page.getByRole('button', { name: /^Replace revision/ }).click();
    await put(cluster, key, 'later');
    await expectTexts(page.locator(CONTENT), ['later']);
    await Promise.all([page.waitForResponse((response) => response.status() === 412), press(page, 'Replace')]);
    assert.equal((await stored(cluster, key))?.text, 'later');

    await page.getByRole('button', { name: /^Replace revision/ }).click();
    await press(page, 'Replace');
    await page.getByText(/^Saved/).waitFor();
    assert.equal((await stored(cluster, key))?.text, 'mine');

    await press(page, 'Delete');
    await put(cluster, key, 'kept');
    await press(page, 'Delete');
    await page.getByText(`${key} was not deleted`).waitFor();
    assert.equal((await stored(cluster, key))?.text, 'kept');

    // The response to a delete is lost, and the first repeat is turned away.
    await expectTexts(page.locator(CONTENT), ['kept']);
    await page.route(WRITES, (route) => route.fetch({ url: route.request().url().replace(INSECURE_HOST, '127.0.0.1') })
        .then(() => route.abort('connectionreset')), { times: 1 });
    errors.expect(/ERR_CONNECTION_RESET/, WRITES);
    await press(page, 'Delete');
    await press(page, 'Delete');
    await page.getByText(`It is not known whether ${key} was deleted`).waitFor();
    const busy = JSON.stringify({ type: '/problems/overloaded', detail: 'The node is busy.', outcome: 'not-applied' });
    await page.route(WRITES, (route) => route.fulfill({ status: 503, contentType: 'application/problem+json', body: busy }), { times: 1 });
    errors.expect(503, WRITES);
    await press(page, 'Delete again');
    await page.getByText('The node is busy.').waitFor();
    await press(page, 'Delete again');
    await page.getByText(`Deleted ${key}`).waitFor();
});

// A real restore would replace the cluster that all tests share, so this test alters the real responses.
test('after a restore of the cluster, an edit blames no colleague, and a history drops the lost versions',
    async ({ cluster, open, prefix }) => {
    const key = `${prefix}color`;
    await put(cluster, key, 'first');
    const { revision } = await put(cluster, key, 'kept');
    await put(cluster, key, 'lost');
    const editor = await open(linkTo(key));
    await press(editor, 'Edit');
    await editor.locator(FIELD).fill('mine');
    const history = await open(`${linkTo(key)}&view=history`);
    const changed = history.locator('.diff :is(.removed, .added) td:last-child');
    await expectTexts(changed, ['kept', 'lost']);

    for (const page of [editor, history]) {
        await page.route(/\/v1\/kv/, async (route) => {
            const url = new URL(route.request().url());
            const [name, value] = url.searchParams.has('history') ? ['before', revision + 1] : ['revision', revision];
            url.searchParams.set(name, String(Math.min(value, Number(url.searchParams.get(name) ?? value))));
            const response = await route.fetch({ url: url.href });
            await route.fulfill({ response, headers: { ...response.headers(), 'kv-cluster-id': 'restored' } });
        });
    }
    await put(cluster, `${prefix}other`, 'This write makes both pages read again.');
    await editor.getByText('The cluster was restored or replaced while you were editing').waitFor();
    await expectTexts(editor.locator(CONTENT), ['kept']);
    await expectTyped(editor, 'mine');
    await history.getByText('The cluster was restored or replaced').waitFor();
    await expectTexts(changed, ['first', 'kept']);
    assert.equal(await history.locator('.versions tbody tr').count(), 2);
    assert.equal(await editor.locator('.changed-by').count(), 0);
    await Promise.all([editor, history].map((page) => page.unrouteAll({ behavior: 'wait' })));
});

test('a new key replaces no existing one, and bad input is explained and kept', async ({ cluster, open, prefix, errors }) => {
    await put(cluster, `${prefix}app/taken`, 'theirs');
    const token = await cluster.token(['read', 'write'].map((right) => ({ right, prefix: `${prefix}app/` })));
    const page = await open(`#/keys/${prefix}app/`, { token });
    await page.getByRole('link', { name: 'New key' }).click();
    await page.locator(FIELD).fill('mine');
    /** @param {string} key @param {string | RegExp} message */
    const create = async (key, message) => {
        await page.getByLabel('Key', { exact: true }).fill(key);
        await press(page, 'Create');
        await page.getByText(message).waitFor();
    };
    [412, 403, 413].forEach((status) => errors.expect(status, WRITES));

    await create(`${prefix}app/taken`, 'This key already exists');
    await expectTexts(page.locator(CONTENT), ['theirs']);
    await create(`${prefix}other`, /write/);
    await create('é'.repeat(513), 'This one has 1,026');
    await page.getByLabel('Upload a file').setInputFiles({ name: 'large.bin', mimeType: 'text/plain', buffer: Buffer.alloc(1536 * 1024 + 1, 'x') });
    await page.getByText('large.bin').waitFor();
    await create(`${prefix}app/large`, 'kv.value.max-size');
    await press(page, 'Remove file');
    await expectTyped(page, 'mine');

    const longest = `${prefix}app/`.padEnd(1024, 'k');
    await create(longest, /^Saved/);
    await expectTexts(page.locator(CONTENT), ['mine']);
    assert.equal((await stored(cluster, `${prefix}app/taken`))?.text, 'theirs');
});

test('an edit keeps the lease, line ends, a byte order mark and bytes that are not UTF-8', async ({ cluster, open, prefix }) => {
    const values = ['\ufeffa\r\nb\r\n', 'a\r\nb\nc\rd\\x41\u0085', Buffer.from([0xff, 0xfe, 0x61, 0, 0x5c, 0, 0xed, 0xa0, 0x80]), '{ "a":1.0 }\n'];
    const page = await open('#/keys');
    for (const [index, value] of values.entries()) {
        const key = prefix + index;
        const { lease } = await put(cluster, key, value, '?ttl=10m');
        await goTo(page, linkTo(key));
        await page.locator('.detail h2').getByText(key).waitFor();
        await press(page, 'Edit');
        await page.keyboard.press('Control+End');
        await page.keyboard.type('é');
        await press(page, 'Save');
        await page.getByRole('dialog').getByRole('button', { name: /^Save/ }).click();
        await page.getByText(`Saved ${key}`).waitFor();
        const saved = await stored(cluster, key);
        assert.deepEqual([saved?.bytes, saved?.lease], [Buffer.concat([Buffer.from(value), Buffer.from('é')]), lease]);
    }

    const file = Buffer.from([0, 0xff, 0x0d]);
    await press(page, 'Edit');
    await page.getByLabel('Upload a file').setInputFiles({ name: 'small.bin', mimeType: 'text/plain', buffer: file });
    await page.getByText('small.bin').waitFor();
    await page.getByLabel('Keep lease').uncheck();
    await save(page);
    await page.getByText('not UTF-8').waitFor();
    const saved = await stored(cluster, `${prefix}3`);
    assert.deepEqual([saved?.bytes, saved?.lease], [file, null]);
});

test('typed text outlasts navigation, a reload, a deletion and the token prompt, and is hidden from others', async ({ cluster, open, prefix, errors }) => {
    const key = `${prefix}notes`;
    await put(cluster, key, 'old', '?ttl=10m');
    const name = `ann-${prefix.slice(0, -1)}`;
    const rights = ['read', 'write'].map((right) => ({ right, prefix }));
    const token = await cluster.token(rights, name);
    const page = await open(linkTo(key), { token });
    await press(page, 'Edit');
    await page.locator(FIELD).fill('typed');

    await goTo(page, '#/locks');
    await page.getByRole('heading', { name: 'Locks and leases' }).waitFor();
    await goTo(page, '#/keys');
    page.once('dialog', (dialog) => dialog.accept());
    await page.reload();
    await page.locator('.banner').getByRole('link', { name: key }).click();
    await expectTyped(page, 'typed');

    await cluster.call('DELETE', pathOf(key));
    await page.getByText('This key was deleted while you were editing').waitFor();
    errors.allow(401, /\/v1\//);
    await press(page, 'Create it again…');
    await page.getByRole('dialog').waitFor();
    let last = token;
    /** @param {string} next */
    const switchTo = async (next) => {
        await revoke(cluster, last);
        await signIn(page, last = next);
    };
    for (const stranger of [[{ right: 'read', prefix: `${prefix}other/` }], rights.slice(0, 1), rights]) {
        await switchTo(await cluster.token(stranger));
        await page.getByText(/You need the read right to see this key|This key does not exist/).waitFor();
        await page.getByRole('dialog').waitFor({ state: 'hidden' });
        assert.equal(await page.locator(FIELD).or(page.getByText('unsaved changes')).count(), 0);
    }
    await switchTo(await cluster.token(rights.slice(0, 1), name));
    await expectTyped(page, 'typed');
    await page.getByText('You may no longer change this key').waitFor();
    assert.ok(await page.getByRole('button', { name: 'Create it again…' }).isDisabled());
    await cluster.call('PUT', `/v1/auth/roles/${name}`, { json: { rights } });

    await press(page, 'Create it again…');
    await page.getByText('It will have no lease and will not expire').waitFor();
    await press(page, 'Create');
    await expectTexts(page.locator(CONTENT), ['typed']);
});

test('when the node dies during a save, the outcome is unknown, and saving again writes once', async ({ cluster, open, prefix, errors }) => {
    const key = `${prefix}color`;
    await put(cluster, key, 'green');
    const [node] = await cluster.followers();
    const page = await open(linkTo(key), { node });
    await press(page, 'Edit');
    await page.locator(FIELD).fill('blue');

    // The cluster applies the write, and the node dies before the browser has the response.
    await page.route(WRITES, async (route) => {
        await route.fetch();
        await cluster.kill(node);
        await route.abort('connectionreset');
    }, { times: 1 });
    errors.expect(/ERR_CONNECTION_RESET/, WRITES);
    errors.allow(/net::ERR_/, /\/v1\//);
    errors.allow(503, /\/v1\//);
    await save(page);
    await page.getByText('It is not known whether the key was saved').waitFor();
    await page.locator('body[data-connection=gone]').waitFor();
    await expectTyped(page, 'blue');

    await put(cluster, `${prefix}meanwhile`, 'x');
    const { revision } = await put(cluster, `${prefix}meanwhile`, 'y');
    await cluster.call('POST', '/v1/compact', { json: { revision } });
    await cluster.restart(node);
    await page.getByRole('link', { name: 'meanwhile' }).waitFor();
    await press(page, 'Save again');
    await page.getByText(/^Saved/).waitFor();
    const saved = await stored(cluster, key);
    assert.deepEqual([saved?.text, saved?.version], ['blue', 2]);

    await put(cluster, key, 'followed');
    await expectTexts(page.locator(CONTENT), ['followed']);
});

test('spaces that are easy to miss are marked, and a new key with one needs a confirmation', async ({ cluster, open, prefix }) => {
    await Promise.all([' a', 'b c', 'd  e', 'f /g'].map((key) => put(cluster, prefix + key, 'x')));
    const page = await open(`#/keys/${prefix}?view=new`);
    await page.getByLabel('Key', { exact: true }).fill(`${prefix}h `);
    await page.locator(FIELD).fill('value ');
    await press(page, 'Create');
    await page.getByRole('dialog').getByText(`${prefix}h\\u0020`).waitFor();
    assert.equal(await stored(cluster, `${prefix}h `), undefined);
    await press(page, 'Create');
    await expectTexts(page.locator('.rows .mono'), ['\\u0020a', 'b c', 'd\\u0020\\u0020e', 'f\\u0020/', 'h\\u0020']);
    await page.getByText('ends with a space').waitFor();
});

test('a new key with the name of a folder needs a confirmation', async ({ cluster, open, prefix }) => {
    const page = await open(`#/keys/${prefix}?view=new`);
    await page.locator(FIELD).fill('value');
    await press(page, 'Create');
    await page.getByRole('dialog', { name: 'Create a key with the name of a folder?' }).waitFor();
    assert.equal(await stored(cluster, prefix), undefined);
    await press(page, 'Create');
    await page.getByText(`Saved ${prefix}`).waitFor();
});

test('a new key begins in the open folder, and a reader gets no form', async ({ cluster, open, prefix }) => {
    const writable = ['a/', 'b/'].map((folder) => ({ right: 'write', prefix: prefix + folder }));
    const page = await open(`#/keys/${prefix}a/?view=new`,
        { token: await cluster.token([{ right: 'read', prefix }, ...writable]) });
    const name = page.getByLabel('Key', { exact: true });
    await name.fill(`${prefix}a/color`);
    await page.locator(FIELD).fill('green');

    await goTo(page, `#/keys/${prefix}c/?view=new`);
    await page.getByText('You need the write right to create a key in this folder').waitFor();
    assert.equal(await page.locator(FIELD).or(page.getByRole('link', { name: 'New key', exact: true })).count(), 0);
    await page.getByRole('link', { name: 'A new key' }).click();
    assert.equal(await name.inputValue(), `${prefix}a/color`);

    await goTo(page, `#/keys/${prefix}b/`);
    await name.waitFor({ state: 'detached' });
    await page.getByRole('link', { name: 'New key', exact: true }).click();
    assert.equal(await name.inputValue(), `${prefix}b/color`);
    await expectTyped(page, 'green');
});
