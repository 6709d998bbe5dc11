// Who changed a key, and when.
import assert from 'node:assert/strict';
import { test } from '../harness/index.js';
import { assertFitsWidth, expectTexts, goTo, linkTo, MARKUP, pathOf, put } from '../harness/keys.js';

test('recent changes list earlier and live ones, each once, with author and time',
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
    await expectTexts(page.locator('.changes .badge'), ['created', 'deleted', 'created']);

    await cluster.call('PUT', pathOf(`${prefix}b`), { body: 'y', token });
    await expectTexts(page.locator('.changes .badge'), ['changed', 'created', 'deleted', 'created']);
    await expectTexts(page.locator('.changes .author'), Array(4).fill(name));
    const times = await page.locator('.changes time')
        .evaluateAll((all) => all.map((time) => time.getAttribute('datetime')));
    assert.deepEqual(times.map((time) => Date.parse(time ?? '') >= began), Array(4).fill(true));
});

// No real principal can have such a name, so this test alters the real responses on their way to the page.
test('markup in an author stays text, and a version may lack author and time', async ({ cluster, open, prefix }) => {
    const key = `${prefix}a`;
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
