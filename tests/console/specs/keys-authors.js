// Who changed a key, and when.
import assert from 'node:assert/strict';
import { test } from '../harness/index.js';
import {
    assertFitsWidth, expectTexts, FIELD, goTo, linkTo, MARKUP, pathOf, press, put, save, stored,
} from '../harness/keys.js';

test('recent changes list earlier and live ones, one for each key, with author and time',
    async ({ cluster, open, prefix }) => {
    const name = `ann-${prefix.slice(0, -1)}`;
    const token = await cluster.token([{ right: 'write', prefix }], name);
    const began = Date.now();
    await cluster.call('PUT', pathOf(`${prefix}a`), { body: 'x', token });
    await cluster.call('DELETE', pathOf(`${prefix}a`), { token });
    const page = await open('#/locks');
    // This change is both in the list and in the stream.
    await page.route(/v1\/changes/, async (route) => {
        await cluster.call('PUT', pathOf(`${prefix}b`), { body: 'x', token });
        await route.fallback();
    }, { times: 1 });
    await goTo(page, `#/keys/${prefix}`);
    await expectTexts(page.locator('.changes .badge'), ['created', 'deleted']);

    await cluster.call('PUT', pathOf(`${prefix}b`), { body: 'y', token });
    await expectTexts(page.locator('.changes .badge'), ['changed', 'deleted']);
    await expectTexts(page.locator('.changes .author'), Array(2).fill(name));
    const times = await page.locator('.changes time')
        .evaluateAll((all) => all.map((time) => time.getAttribute('datetime')));
    assert.deepEqual(times.map((time) => Date.parse(time ?? '') >= began), Array(2).fill(true));

    for (let run = 0; run < 20; run++) await put(cluster, `${prefix}b`, String(run));
    await page.reload();
    await expectTexts(page.locator('.changes a'), ['b', 'a']);
});

test('a value and a conflict name their author, and edits of different lines are merged',
    async ({ cluster, open, prefix }) => {
    const key = `${prefix}a.yaml`;
    const name = `ann-${prefix.slice(0, -1)}`;
    const token = await cluster.token([{ right: 'write', prefix }], name);
    const write = (/** @type {string} */ body) => cluster.call('PUT', pathOf(key), { body, token });
    await write('a: 1\nb: 1\n\tc: 1\n');
    const page = await open(linkTo(key), { viewport: { width: 1280, height: 800 } });
    await page.locator('.facts').getByText(name).waitFor();
    await page.locator('.facts time').waitFor();
    await page.getByText('Invalid YAML in line 3').waitFor();

    await press(page, 'Edit');
    await page.locator(FIELD).fill('a: 1\nb: 1\nc: 1\n');
    await write('a: 1\nb: 1\nc: 2\n');
    await page.locator('.changed-by').getByText(name).waitFor();
    assert.equal(await page.getByRole('button', { name: 'Merge' }).count(), 0);
    const button = await page.getByRole('button', { name: /^Replace revision/ }).boundingBox();
    assert.ok(button && button.y + button.height <= 800);

    await write('# new\na: 1\nb: 2\n\tc: 1\n');
    await page.getByRole('button', { name: 'Merge' }).waitFor();
    page.once('dialog', (dialog) => dialog.accept());
    await page.reload();
    await press(page, 'Merge it into your text');
    await save(page);
    await page.getByText(`Saved ${key}`).waitFor();
    assert.equal((await stored(cluster, key))?.text, '# new\na: 1\nb: 2\nc: 1\n');

    await press(page, 'Edit');
    await cluster.call('DELETE', pathOf(key), { token });
    await page.locator('.changed-by').getByText(name).waitFor();
});

// No real principal can have such a name, so this test alters the real responses on their way to the page.
test('markup in an author stays text, and a version may lack author and time', async ({ cluster, open, prefix }) => {
    const key = `${prefix}a`;
    await put(cluster, `${prefix}b`, 'old');
    await put(cluster, key, 'old');
    const { revision } = await put(cluster, key, 'new');
    const page = await open('#/locks', { viewport: { width: 360, height: 640 } });
    await page.route(/history=true|v1\/changes/, async (route) => {
        const response = await route.fetch();
        const json = await response.json();
        for (const item of json.items) {
            Object.assign(item, item.revision === revision
                ? { author: `\u202e${MARKUP}` } : { author: undefined, time: undefined });
        }
        await route.fulfill({ response, json });
    });
    for (const fragment of [`#/keys/${prefix}`, `${linkTo(key)}&view=history`]) {
        await goTo(page, fragment);
        const table = page.locator(fragment.endsWith('history') ? '.versions' : '.changes');
        await expectTexts(table.locator('.author'), [`\\u202E${MARKUP}`, '–Not recorded']);
        await assertFitsWidth(page);
    }
    await goTo(page, `${linkTo(key)}&revision=${revision}`);
    await page.locator('.facts').getByText(MARKUP).waitFor();
    assert.equal(await page.locator('.injected').count(), 0);
    await page.unrouteAll({ behavior: 'wait' });
});
