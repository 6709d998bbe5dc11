// Restoring an earlier version of a key.
import assert from 'node:assert/strict';
import { test } from '../harness/index.js';
import { assertFitsWidth, expectTexts, goTo, linkTo, MARKUP, pathOf, press, put, stored, WRITES } from '../harness/keys.js';

const CHANGED = 'dialog .diff :is(.removed, .added) td:last-child';

test('a restore shows its change first, overwrites no concurrent write, and is applied once', async ({ cluster, open, prefix, errors }) => {
    const key = `${prefix}color`;
    const { revision } = await put(cluster, key, MARKUP);
    await put(cluster, key, 'mistake');
    const page = await open(`${linkTo(key)}&view=history`);
    await press(page, `Restore revision ${revision}`);
    await expectTexts(page.locator(CHANGED), ['mistake', MARKUP]);

    await put(cluster, key, 'theirs');
    errors.expect(412, WRITES);
    await press(page, 'Restore');
    await page.getByText('The key has changed in the meantime').waitFor();
    await expectTexts(page.locator(CHANGED), ['theirs', MARKUP]);
    assert.equal((await stored(cluster, key))?.text, 'theirs');

    await page.route((url) => url.pathname === pathOf(key) && !url.search, (route) => route.fetch().then(() => route.abort('connectionreset')), { times: 1 });
    errors.expect(/ERR_CONNECTION_RESET/, WRITES);
    await press(page, 'Restore');
    await press(page, 'Restore again');
    await page.getByText(`Restored ${key}`).waitFor();
    await expectTexts(page.locator('pre.value-text'), [MARKUP]);
    assert.equal((await stored(cluster, key))?.version, 4);
});

test('the restore beside a difference overwrites no write that the page has not shown',
    async ({ cluster, open, prefix, errors }) => {
    const key = `${prefix}color`;
    await put(cluster, key, 'green');
    await put(cluster, key, 'mistake');
    const page = await open(`${linkTo(key)}&view=history`);
    await page.route((url) => url.pathname === pathOf(key) && !url.search,
        (route) => put(cluster, key, 'theirs').then(() => route.continue()), { times: 1 });
    errors.expect(412, WRITES);
    await page.getByRole('button', { name: /^Restore revision .* now/ }).click();
    await page.getByText('The key has changed in the meantime').waitFor();
    await expectTexts(page.locator(CHANGED), ['theirs', 'green']);
    assert.equal((await stored(cluster, key))?.text, 'theirs');
});

test('no button of the history changes its target under the pointer', async ({ cluster, open, prefix }) => {
    const key = `${prefix}size`;
    for (let size = 10; size <= 20; size++) await put(cluster, key, String(size));
    await put(cluster, key, 'typo');
    const page = await open(`${linkTo(key)}&view=history`);
    const now = page.getByRole('button', { name: /^Restore revision .* now/ });
    await now.hover();
    const rows = await page.locator('.versions a').allTextContents();

    const { revision } = await put(cluster, key, '20');
    await page.getByText('The key has a newer version').waitFor();
    assert.deepEqual(await page.locator('.versions a').allTextContents(), rows);
    assert.equal(await now.count(), 0);

    await page.mouse.move(0, 0);
    await page.getByLabel(`Compare to revision ${revision}`, { exact: true }).waitFor();
    const changed = page.locator('.diff :is(.removed, .added) td:last-child');
    await expectTexts(changed, ['20', 'typo']);
    await press(page, 'Show that change');
    await expectTexts(changed, ['typo', '20']);
});

test('a deleted key is found by its name and restored byte for byte, unless it was created again', async ({ cluster, open, prefix, errors }) => {
    const key = `${prefix}gone`;
    const value = Buffer.from([0xff, 0xfe, 0x61, 0, 0x0d, 0, 0x0a, 0]);
    const { revision } = await put(cluster, key, value);
    await cluster.call('DELETE', pathOf(key));
    const page = await open(`#/keys/${prefix}?q=gone`, { viewport: { width: 360, height: 640 } });
    await page.getByRole('link', { name: 'Look for a deleted key' }).click();
    await press(page, `Restore revision ${revision}`);
    await page.getByText('This creates the deleted key again').waitFor();
    await assertFitsWidth(page);

    await put(cluster, key, 'theirs');
    errors.expect(412, WRITES);
    await press(page, 'Restore');
    await page.getByText('This replaces revision').waitFor();
    assert.equal((await stored(cluster, key))?.text, 'theirs');

    await cluster.call('DELETE', pathOf(key));
    await press(page, 'Restore');
    await page.getByText('This creates the deleted key again').waitFor();
    await press(page, 'Restore');
    await page.getByText(`Restored ${key}`).waitFor();
    assert.deepEqual((await stored(cluster, key))?.bytes, value);
});

test('a restore neither revives a leased key nor takes a lease away', async ({ cluster, open, prefix }) => {
    const key = `${prefix}leader`;
    const plain = await put(cluster, key, 'nobody');
    const leased = await put(cluster, key, 'first', '?ttl=10m');
    await put(cluster, key, 'second', `?lease=${leased.lease}`);
    const page = await open(`${linkTo(key)}&revision=${leased.revision}`);
    await press(page, `Restore revision ${leased.revision}`);
    await press(page, 'Restore');
    await page.getByText(`Restored ${key}`).waitFor();
    const restored = await stored(cluster, key);
    assert.deepEqual([restored?.text, restored?.lease], ['first', leased.lease]);

    /** @param {number} revision @param {string} reason */
    const refused = async (revision, reason) => {
        await press(page, `Restore revision ${revision}`);
        await page.getByText(reason).waitFor();
        await expectTexts(page.getByRole('dialog').getByRole('button'), ['Close']);
        await press(page, 'Close');
    };
    await goTo(page, `${linkTo(key)}&view=history`);
    await refused(plain.revision, 'The key now has a lease');
    await cluster.call('DELETE', pathOf(key));
    await refused(leased.revision, 'This version had a lease');
});

test('a restore frees no lock of ShedLock', async ({ cluster, open, prefix }) => {
    const key = `${prefix}shedlock/invoices`;
    const released = await put(cluster, key, '2020-01-01T00:00:00Z');
    await put(cluster, key, '2090-01-01T00:00:00.5Z');
    const page = await open(`${linkTo(key)}&revision=${released.revision}`);
    await press(page, `Restore revision ${released.revision}`);
    await page.getByText('This is a lock of ShedLock').waitFor();
    await expectTexts(page.getByRole('dialog').getByRole('button'), ['Close']);
});
