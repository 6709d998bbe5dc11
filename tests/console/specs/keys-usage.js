// What takes the space, and how a large folder is browsed.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test } from '../harness/index.js';
import { expectTexts, importKeys, press, put } from '../harness/keys.js';

const ROWS = '.rows .mono';

test('a deleted folder shows the space that it still takes, and a failed read of sizes says so',
    async ({ cluster, open, prefix, errors }) => {
    await put(cluster, `${prefix}app/a`, 'x');
    await put(cluster, `${prefix}uploads/a`, randomBytes(1 << 19));
    await cluster.call('DELETE', `/v1/kv?prefix=${prefix}uploads/`);
    const page = await open(`#/keys/${prefix}`);
    const total = page.locator('.total');
    await expectTexts(page.locator(ROWS), ['app/', 'uploads/']);
    assert.match(await page.locator('.rows .usage').last().innerText(), /^0 keys · ≈5\d\d KiB$/);
    assert.match(await total.innerText(), /^Total: 1 key · ≈5\d\d KiB with history/);
    await page.locator(ROWS).last().click();
    await page.getByText('This folder is empty').waitFor();
    await total.getByText(/^Total: 0 keys · ≈5\d\d KiB/).waitFor();

    errors.expect(502, /v1\/usage/);
    let failing = true;
    await page.route(/v1\/usage/, (route) => failing ? route.fulfill({ status: 502 }) : route.fallback());
    await page.goBack();
    await total.getByText('The sizes could not be read').waitFor();
    failing = false;
    await total.getByText('Total: 1 key').waitFor();

    const json = { keys: 40, bytes: 0, folders: [{ folder: `${prefix}app/`, keys: 40, bytes: 0 }],
        more: false, partial: false };
    await page.route(/v1\/usage/, (route) => route.fulfill({ json }));
    await page.reload();
    await expectTexts(page.locator('.rows .usage'), ['40 keys · under 4 KiB']);
});

test('many folders are listed largest first, missing numbers are explained, and Back keeps the page',
    async ({ cluster, open, prefix }) => {
    const folders = Array.from({ length: 1050 }, (_, index) => `f${1000 + index}/`);
    await importKeys(cluster, folders.map((folder) => `${prefix}${folder}a`));
    await put(cluster, `${prefix}f2040/b`, randomBytes(1 << 19));
    const page = await open(`#/keys/${prefix}`);
    const first = page.locator(ROWS).first();
    await page.getByText('Only the 1,000 largest folders have numbers').waitFor();
    await press(page, 'Next');
    await expectTexts(first, ['f1100/']);
    await first.click();
    await expectTexts(first, ['a']);
    await page.goBack();
    await expectTexts(first, ['f1100/']);
    await press(page, 'Previous');
    await expectTexts(first, ['f1000/']);

    await page.getByRole('link', { name: 'Largest folders' }).click();
    await expectTexts(first, ['f2040/']);
    await first.click();
    await expectTexts(page.locator(ROWS), ['a', 'b']);
    await cluster.call('DELETE', `/v1/kv?prefix=${prefix}`);
});
