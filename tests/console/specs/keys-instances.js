// The reports of running applications, beside their folder.
import assert from 'node:assert/strict';
import { test } from '../harness/index.js';
import { expectTexts, MARKUP, put } from '../harness/keys.js';

test('a folder shows its instances with the stale ones first, and their reports as text',
    async ({ cluster, open, prefix }) => {
    const report = (/** @type {string} */ name, /** @type {object} */ fields) => put(cluster,
        `${prefix}config.canvass/instances/${name}`,
        JSON.stringify({ format: 1, profiles: ['prod'], revision: 7, refusedRevision: 0, problem: '', ...fields }),
        '?ttl=10m');
    await report('a', {});
    await report('b', { refusedRevision: 9, problem: MARKUP, profiles: [MARKUP] });
    await report('c', { format: 2 });
    await put(cluster, `${prefix}config.canvass/instances/without-a-lease`, '{}');
    const page = await open(`#/keys/${prefix}config/`);
    await expectTexts(page.locator('.instances .badge'), ['refused 9', 'stale', 'up']);
    await expectTexts(page.locator('.instances .problem'), [MARKUP, 'The console cannot read this report', '']);
    await expectTexts(page.locator('.instance-count'), ['3 instances, 2 stale']);
    assert.equal(await page.locator('.injected').count(), 0);

    await report('b', { revision: 10 });
    await expectTexts(page.locator('.instances .badge'), ['stale', 'up', 'up']);
});
