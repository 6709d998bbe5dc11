// A mistake in the configuration of a running Spring Boot application, from the typo to its repair.
import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, until } from '../harness/index.js';
import { expectTexts, FIELD, linkTo, press, put, save, stored } from '../harness/keys.js';
import { startShop } from '../harness/shop.js';

const GOOD = 'shop:\n  orders-per-minute: 1\n  price: 4711\n';

test('a typo stops no new instance, shows its author, and is undone in one click after a compaction',
    async ({ cluster, open, prefix }) => {
    const key = `${prefix}shop.yaml`;
    const rights = ['read', 'write', 'lock'].map((right) => ({ right, prefix }));
    const names = ['ann', 'bob', 'shop'].map((name) => `${name}-${prefix.slice(0, -1)}`);
    const [ann, bob, shop] = await Promise.all(names.map((name) => cluster.token(rights, name)));
    const copies = mkdtempSync(join(tmpdir(), 'canvass-fallback-'));
    const end = new AbortController();
    const start = () => startShop(cluster, {
        'spring.config.import': `canvass:${key}`,
        'canvass.config.fallback-dir': copies,
        'canvass.token': shop,
        'canvass.leader.role': `${prefix}reporter`,
    }, end.signal);
    /** @param {string} token @param {string} text */
    const edit = async (token, text) => {
        const page = await open('', { token });
        await page.locator('.rows').getByText('shop.yaml').click();
        await press(page, 'Edit');
        await page.locator(FIELD).fill(text);
        return page;
    };
    try {
        await put(cluster, key, GOOD.replace('4711', '5'));
        const running = await start();
        await running.expectPrice(5);
        const began = Date.now();
        await save(await edit(ann, GOOD));
        await running.expectPrice(4711);
        await until(() => assert.ok(readdirSync(copies)
            .some((name) => readFileSync(join(copies, name), 'utf8').includes('4711'))));
        await put(cluster, `${prefix}other`, 'x');
        const { revision } = await put(cluster, `${prefix}other`, 'y');
        await cluster.call('POST', '/v1/compact', { json: { revision } });

        const page = await edit(bob, GOOD.replace('  price: 4711', ' price: 9'));
        await press(page, 'Save');
        await page.getByRole('dialog').getByText('Invalid YAML in line 3').waitFor();
        await press(page, 'Save anyway');
        await page.getByText(`Saved ${key}`).waitFor();
        const started = await start();
        await Promise.all([running, started].map((instance) => instance.expectPrice(4711)));

        const history = await open(`${linkTo(key)}&view=history`, { token: ann });
        await expectTexts(history.locator('.versions .author'), [names[1], names[0]]);
        const times = await history.locator('.versions time')
            .evaluateAll((all) => all.map((time) => time.getAttribute('datetime')));
        const [typo, good] = times.map((time) => Date.parse(time ?? ''));
        assert.ok(began <= good && good <= typo && typo <= Date.now(), String(times));
        await expectTexts(history.locator('.diff :is(.removed, .added) td:last-child'), ['price: 4711', 'price: 9']);
        await history.getByText(/History reaches back to revision .*kvctl undo/s).waitFor();
        await history.getByRole('button', { name: /^Restore revision .* now/ }).click();
        await history.getByText(`Restored ${key}`).waitFor();
        assert.equal((await stored(cluster, key))?.text, GOOD);

        await put(cluster, key, GOOD.replace('4711', '8'));
        await Promise.all([running, started].map((instance) => instance.expectPrice(8)));
    } finally {
        end.abort();
        rmSync(copies, { recursive: true, force: true });
    }
});
