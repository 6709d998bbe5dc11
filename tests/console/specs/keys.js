// Browsing and reading keys.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { test, until } from '../harness/index.js';
import { assertFitsWidth, expectTexts, FIELD, goTo, importKeys, linkTo, MARKUP, pathOf, press, put, stored }
    from '../harness/keys.js';

const ROWS = '.rows .mono';
const CONTENT = 'pre.value-text';

test('folders are browsed, searched and paged, and every page follows changes', async ({ cluster, open, prefix }) => {
    const many = Array.from({ length: 130 }, (_, index) => `n${String(index).padStart(3, '0')}`);
    await importKeys(cluster, ['color', 'eu/host', 'eu/port', ...many.map((key) => `many/${key}`)].map((key) => prefix + key));
    const page = await open(`#/keys/${prefix}`);
    await expectTexts(page.locator(ROWS), ['color', 'eu/', 'many/']);

    await page.getByText('Live', { exact: true }).waitFor();
    await put(cluster, `${prefix}added`, 'x');
    await expectTexts(page.locator(ROWS), ['added', 'color', 'eu/', 'many/']);
    await expectTexts(page.locator('.changes a').first(), ['added']);

    await page.getByLabel('Search by prefix').pressSequentially('eu/p');
    await expectTexts(page.locator(ROWS), ['eu/port']);
    await page.getByLabel('Search by prefix').fill('');
    await page.locator('.rows').getByRole('link', { name: 'many/' }).click();
    await expectTexts(page.locator(ROWS), many.slice(0, 100));
    await press(page, 'Next');
    await expectTexts(page.locator(ROWS), many.slice(100));
    await cluster.call('DELETE', pathOf(`${prefix}many/n100`));
    await expectTexts(page.locator(ROWS), many.slice(101));

    await page.getByLabel('Folders').getByRole('link', { name: prefix }).click();
    await expectTexts(page.locator(ROWS), ['added', 'color', 'eu/', 'many/']);
});

test('a folder shows its keys and its size, and they follow changes', async ({ cluster, open, prefix }) => {
    await put(cluster, `${prefix}${MARKUP}/a`, randomBytes(1 << 20));
    await put(cluster, Buffer.concat([Buffer.from(prefix), Buffer.from([0xff]), Buffer.from('/a')]), randomBytes(1 << 19));
    const page = await open(`#/keys/${prefix}`);
    const usage = async () => (await page.locator('.rows .usage').allTextContents()).join('; ');
    await until(async () => assert.match(await usage(), /^1 key · ≈(1(\.0\d)? MiB|1,0\d\d KiB); 1 key · ≈5\d\d KiB$/));
    await expectTexts(page.locator(ROWS), [`${MARKUP}/`, '\\xFF/']);
    assert.equal(await page.locator('.injected').count(), 0);
    await assertFitsWidth(page);

    await page.getByText('Live', { exact: true }).waitFor();
    await put(cluster, `${prefix}${MARKUP}/b`, 'x');
    await until(async () => assert.match(await usage(), /^2 keys · /));
});

test('keys that are too long for a URL are browsed, paged and shown', async ({ cluster, open, prefix }) => {
    const folder = `${prefix}${'f'.repeat(32_768 - prefix.length - 5)}/`;
    const many = Array.from({ length: 102 }, (_, index) => `n${String(index).padStart(3, '0')}`);
    await importKeys(cluster, [...many, 'z/a', 'z/b'].map((key) => folder + key));
    const page = await open(`#/keys/${folder}`);
    await expectTexts(page.locator(ROWS), many.slice(0, 100));
    await press(page, 'Next');
    await expectTexts(page.locator(ROWS), [...many.slice(100), 'z/']);

    await page.locator('.rows').getByRole('link', { name: 'n101' }).click();
    await expectTexts(page.locator(CONTENT), ['x']);
    await assertFitsWidth(page);
});

test('a flood of changed bytes is not read in full, and the page ends up current', async ({ cluster, open, prefix }) => {
    const page = await open(`#/keys/${prefix}`);
    await page.getByText('Live', { exact: true }).waitFor();
    // In JSON, each of these bytes takes six, so the change exceeds what the page reads at a time.
    await Promise.all([page.waitForRequest(/v1\/watch/), put(cluster, `${prefix}a`, Buffer.alloc(1 << 20, 1))]);

    await put(cluster, `${prefix}last`, 'x');
    await expectTexts(page.locator(ROWS), ['a', 'last']);
    await expectTexts(page.locator('.changes a'), ['last', 'a']);
});

test('odd keys and markup stay text, and each link opens its own key', async ({ cluster, open, prefix }) => {
    /** @type {[string | Buffer, string][]} a key, and how it is shown */
    const keys = [
        ['', ''], ['%2F %', '%2F %'], ['.', '.'], ['../x', '../x'], ['//x/', '//x/'], [MARKUP, MARKUP], ['?a=b&c+#d', '?a=b&c+#d'],
        ['a\n\0\u202e', 'a\\n\\u0000\\u202E'], [Buffer.from([0xc3, 0xa9, 0xff]), 'é\\xFF'],
    ];
    const folder = `${prefix}odd/`;
    for (const [index, [key]] of keys.entries()) {
        await put(cluster, Buffer.concat([Buffer.from(folder), Buffer.from(key)]), `${MARKUP}${index}`);
    }
    const page = await open(`#/keys/${prefix}?q=odd`);
    await expectTexts(page.locator(ROWS), keys.map(([, shown]) => `odd/${shown}`));

    for (const [index, [, shown]] of keys.entries()) {
        await page.locator(ROWS).nth(index).click();
        await expectTexts(page.locator(`.detail h2, ${CONTENT}`), [folder + shown, `${MARKUP}${index}`]);
        assert.equal(await page.locator('.injected').count(), 0);
    }
    await page.reload();
    await expectTexts(page.locator(CONTENT), [`${MARKUP}${keys.length - 1}`]);

    await goTo(page, `#/keys/${folder}`);
    await page.locator('.rows').getByText('../', { exact: true }).click();
    await page.locator('.rows').getByRole('link', { name: /^x/ }).click();
    await press(page, 'Delete');
    await press(page, 'Delete');
    await page.getByText('This key does not exist').waitFor();
    assert.equal(await stored(cluster, `${folder}../x`), undefined);
});

test('a value is shown as JSON with exact numbers, as text or as bytes, and 1 MiB in parts', async ({ cluster, open, prefix }) => {
    const json = '{"id":12345678901234567890,"ratio":1.10,"tags":[]}';
    const binary = Buffer.from(Array.from({ length: 1 << 20 }, (_, index) => 255 - index % 256));
    await put(cluster, `${prefix}json`, json);
    await put(cluster, `${prefix}binary`, binary);
    const page = await open(linkTo(`${prefix}json`));
    await expectTexts(page.locator(CONTENT), ['{\n  "id": 12345678901234567890,\n  "ratio": 1.10,\n  "tags": []\n}']);
    await press(page, 'Text');
    await expectTexts(page.locator(CONTENT), [json]);

    await goTo(page, linkTo(`${prefix}binary`));
    await page.getByText('1 MiB · not UTF-8').waitFor();
    await press(page, 'Last');
    await page.locator(CONTENT).getByText('0FFFF0').waitFor();
    assert.match(await page.locator(CONTENT).innerText(), /^0FF000 {2}FF FE FD/);
    const [download] = await Promise.all([page.waitForEvent('download'), press(page, 'Download')]);
    assert.ok(readFileSync(await download.path()).equals(binary));
});

test('any two versions are compared, also large ones that have nothing in common', async ({ cluster, open, prefix }) => {
    const key = `${prefix}config`;
    const first = await put(cluster, key, 'host=a\nport=1\nmode=x');
    await put(cluster, key, 'host=a\nport=2\nmode=x');
    await put(cluster, key, `host=a\nport=2\nmode=${MARKUP}`);
    const page = await open(`${linkTo(key)}&view=history`);
    const changed = page.locator('.diff :is(.removed, .added) td:last-child');
    await expectTexts(changed, ['mode=x', `mode=${MARKUP}`]);
    await page.getByLabel(`Compare from revision ${first.revision}`, { exact: true }).check();
    await expectTexts(changed, ['port=1', 'mode=x', 'port=2', `mode=${MARKUP}`]);
    await page.locator('.versions a').last().click();
    await expectTexts(page.locator(CONTENT), ['host=a\nport=1\nmode=x']);

    for (const word of ['old', 'new']) {
        await put(cluster, key, Array.from({ length: 20_000 }, (_, line) => `${word} ${line}`.padEnd(52, '.')).join('\n'));
    }
    await page.getByRole('link', { name: 'History' }).click();
    await expectTexts(page.locator('.diff .gap'), ['removed', 'added'].map((kind) => `Show 1,000 of 19,900 more ${kind} lines`));
    await press(page, 'Show 1,000 of 19,900 more added lines');
    await expectTexts(page.locator('.diff .gap').last(), ['Show 1,000 of 18,900 more added lines']);
});

test('every changed line can be seen, before a save and in the history', async ({ cluster, open, prefix }) => {
    const key = `${prefix}lines`;
    const lines = (/** @type {string} */ word) => Array.from({ length: 150 }, (_, line) => `${word} ${line}`);
    await put(cluster, key, lines('old').join('\n'));
    const page = await open(linkTo(key));
    const added = page.locator('.diff .added td:last-child');
    await press(page, 'Edit');
    await page.getByLabel('Upload a file')
        .setInputFiles({ name: 'new.txt', mimeType: 'text/plain', buffer: Buffer.from(lines('new').join('\n')) });
    await page.getByText('new.txt').waitFor();
    await press(page, 'Save');
    await press(page, 'Show 50 more removed lines');
    await press(page, 'Show 50 more added lines');
    await expectTexts(page.locator('.diff .removed td:last-child'), lines('old'));
    await expectTexts(added, lines('new'));
    await press(page, 'Cancel');
    await press(page, 'Cancel');
    await press(page, 'Discard');

    // These changes are many small blocks, and not one large block.
    for (const word of ['old', 'new']) {
        await put(cluster, key, lines(word).map((line, index) => `${line}\nequal ${index}`).join('\n'));
    }
    await page.getByRole('link', { name: 'History' }).click();
    await press(page, 'Show further differences');
    await expectTexts(added, lines('new'));
    await expectTexts(page.locator('.diff .added td:first-child').last(), ['299']);
});

// No test can write this often, so this one adds to the revisions in the real responses.
test('a long revision has no separators, and pushes nothing off a narrow screen', async ({ cluster, open, prefix }) => {
    const added = 123_456_000_000;
    const key = `${prefix}color`;
    const first = added + (await put(cluster, key, 'green')).revision;
    const second = added + (await put(cluster, key, 'blue')).revision;
    const page = await open('#/locks', { viewport: { width: 360, height: 640 } });
    await page.route(/\/v1\/(kv|changes)/, async (route) => {
        const url = route.request().url().replace(/(?<=before=)\d+/, (before) => String(Number(before) - added));
        const response = await route.fetch({ url });
        const json = JSON.parse(await response.text(),
            (name, value) => /^(createR|r)evision$/.test(name) ? added + value : value);
        await route.fulfill({ response, json });
    });
    for (const [fragment, shown] of [
        [`#/keys/${prefix}`, String(second)],
        [linkTo(key), String(first)],
        [`${linkTo(key)}&view=history`, `Restore revision ${first} now`],
    ]) {
        await goTo(page, fragment);
        await page.locator('.detail').getByText(shown).waitFor();
        assert.doesNotMatch(await page.locator('.detail').innerText(), /123,456/);
        await assertFitsWidth(page);
        assert.ok(await page.locator('.table-scroll')
            .evaluateAll((all) => all.every((box) => box.scrollWidth <= box.clientWidth)), fragment);
    }
    await page.unrouteAll({ behavior: 'wait' });
});

test('every change in a long line can be seen', async ({ cluster, open, prefix }) => {
    const key = `${prefix}line`;
    const filler = ' word'.repeat(200);
    await put(cluster, key, `first${filler} middle${filler} last`);
    await put(cluster, key, `FIRST${filler} MIDDLE${filler} LAST`);
    const page = await open(`${linkTo(key)}&view=history`);
    await expectTexts(page.locator('.diff mark'), ['first', 'middle', 'last', 'FIRST', 'MIDDLE', 'LAST']);

    // Nothing is equal here, or there is no line to compare with.
    const other = Array.from({ length: 400 }, (_, index) => `😀${index}`).join();
    for (const value of [other, `${other}\n${other}!`]) {
        await put(cluster, key, value);
        await page.reload();
        const added = page.locator('.diff .added td:last-child');
        const line = value.split('\n').at(-1) ?? '';
        await added.filter({ hasText: line.slice(-3) }).getByText(/more characters/).click();
        await until(async () => assert.equal((await added.locator('.text').allTextContents()).join(''), line));
    }
});

test('a search offers a deleted key beside longer names, and takes a whole name', async ({ cluster, open, prefix }) => {
    const folder = `${prefix}db/`;
    await importKeys(cluster, ['url', 'url-replica', `${folder}nested`].map((key) => folder + key));
    await cluster.call('DELETE', pathOf(`${folder}url`));
    const page = await open(`#/keys/${folder}`);
    const search = page.getByLabel('Search by prefix');
    const deleted = page.getByRole('link', { name: 'Look for a deleted key' });
    await search.fill(`${folder}nested`);
    await page.getByRole('link', { name: 'Search for' }).click();
    await expectTexts(page.locator(ROWS), [`${folder}nested`]);
    assert.equal(await deleted.count(), 0);

    for (const typed of ['url', `${folder}url`]) {
        await goTo(page, `#/keys/${folder}?q=${typed}`);
        await expectTexts(page.locator(ROWS), ['url-replica']);
        await deleted.click();
        await expectTexts(page.locator('.detail h2'), [`${folder}url`]);
    }
});

test('a search lists the deleted keys with its prefix', async ({ cluster, open, prefix }) => {
    const names = ['stripe-webhook.yaml', `stripe-${MARKUP}`, 'stripe-again', 'paypal'].map((name) => `eu/${name}`);
    await importKeys(cluster, names.map((name) => prefix + name));
    for (const name of names) await cluster.call('DELETE', pathOf(prefix + name));
    await importKeys(cluster,
        [names[2], ...Array.from({ length: 22 }, (_, index) => `other-${index}`)].map((name) => prefix + name));
    const page = await open(`#/keys/${prefix}?q=eu/stripe`);
    const deleted = page.getByRole('region', { name: 'Deleted keys' }).getByRole('link');
    await expectTexts(deleted, [names[1], names[0]]);
    assert.equal(await page.locator('.injected').count(), 0);

    await deleted.last().click();
    await page.getByRole('button', { name: /^Restore revision .* now/ }).click();
    await expectTexts(page.locator(ROWS), [names[2], names[0]]);
    await expectTexts(deleted, [names[1]]);
});

test('a token for one key or a range finds its keys, and follows them', async ({ cluster, open, prefix }) => {
    await importKeys(cluster, ['one', 'only', 'r', 's/a', 't'].map((key) => prefix + key));
    const token = await cluster.token([
        { right: 'read', key: `${prefix}one` }, { right: 'read', start: `${prefix}r`, end: `${prefix}r5` },
        { right: 'read', start: `${prefix}s`, end: `${prefix}t` },
    ]);
    const page = await open('#/keys/', { token });
    for (const [typed, found] of [['s', 's/a'], ['on', 'one'], ['r', 'r'], ['one', 'one']]) {
        await page.getByLabel('Search by prefix').fill(prefix + typed);
        await expectTexts(page.locator(ROWS), [prefix + found]);
    }
    await page.locator(ROWS).click();
    await expectTexts(page.locator(CONTENT), ['x']);
    await put(cluster, `${prefix}one`, 'y');
    await expectTexts(page.locator(CONTENT), ['y']);
    await page.getByLabel('Search by prefix').fill(`${prefix}t`);
    await page.getByText('You need the read right to list').waitFor();
});

test('a restricted token sees its prefixes, and is offered only what it may do', async ({ cluster, open, prefix }) => {
    await importKeys(cluster, ['app/color', 'team-a1', 'secret/password'].map((key) => prefix + key));
    const token = await cluster.token([
        { right: 'read', prefix: `${prefix}app/` }, { right: 'write', prefix: `${prefix}app/` }, { right: 'read', prefix: `${prefix}team-a` },
    ]);
    const page = await open('#/keys', { token });
    await expectTexts(page.locator(ROWS), [`${prefix}app/`, `${prefix}team-a`]);

    await page.locator(ROWS).last().click();
    await page.locator('.rows').getByRole('link', { name: 'team-a1' }).click();
    await expectTexts(page.locator(CONTENT), ['x']);
    await page.getByText('Read only').waitFor();
    assert.equal(await page.getByRole('button', { name: /Edit|Delete/ }).count(), 0);

    await goTo(page, linkTo(`${prefix}app/color`));
    await page.getByRole('button', { name: 'Edit' }).waitFor();
    await goTo(page, linkTo(`${prefix}secret/password`));
    await page.getByText('You need the read right to see this key').waitFor();
    await page.getByText('You need the read right to list').waitFor();
});

test('without a majority the keys are still shown, with a warning', async ({ cluster, open, prefix, errors }) => {
    await put(cluster, `${prefix}color`, 'green');
    const node = await cluster.leader();
    const others = await cluster.followers();
    const page = await open('#/keys/none/', { node });
    errors.allow(503, /\/v1\/(changes|kv|usage|watch)\?/);
    await cluster.pause(...others);
    await goTo(page, linkTo(`${prefix}color`));
    await page.getByText('No leader confirms this data').waitFor();
    await expectTexts(page.locator(CONTENT), ['green']);

    await cluster.resume(...others);
    await page.getByText('No leader confirms this data').waitFor({ state: 'hidden' });
});

test('a failed read is repeated, and the node’s own copy is marked as unconfirmed', async ({ cluster, open, prefix, errors }) => {
    const { revision } = await put(cluster, `${prefix}color`, 'green');
    const page = await open(linkTo(`${prefix}color`));
    await expectTexts(page.locator(CONTENT), ['green']);
    await press(page, 'Pause');

    // A proxy fails, while the node runs and has a leader.
    let failing = /history=true/;
    await page.route(/history=true/, (route) => failing.test(route.request().url()) ? route.fulfill({ status: 502 }) : route.fallback());
    errors.expect(502, /history=true/);
    await goTo(page, `${linkTo(`${prefix}color`)}&revision=${revision}`);
    await page.getByText('This version could not be read').waitFor();
    failing = /^(?!.*consistency=local)/;
    await page.getByText(`This is the version of revision`).waitFor();
    await page.getByText('No leader confirms this data').waitFor();
});

test('keys are opened and edited by keyboard alone, on a narrow screen', async ({ cluster, open, prefix }) => {
    const key = `${prefix}b/${'long'.repeat(60)}`;
    await put(cluster, `${prefix}a`, 'x');
    await put(cluster, key, 'wide'.repeat(100));
    const page = await open(`#/keys/${prefix}`, { viewport: { width: 360, height: 640 } });
    /** @param {string} selector */
    const expectFocus = (selector) => page.locator(selector).and(page.locator(':focus')).waitFor();
    /** @param {string} selector */
    const tabTo = async (selector) => {
        await page.locator(selector).first().waitFor();
        await until(async () => {
            await page.keyboard.press('Tab');
            assert.equal(await page.locator(selector).and(page.locator(':focus')).count(), 1);
        });
    };

    await tabTo('.rows a');
    await page.keyboard.press('ArrowDown');
    await page.keyboard.press('Enter');
    await page.locator(ROWS).getByText('longlong').waitFor();
    await assertFitsWidth(page);
    await tabTo('.rows a');
    await page.keyboard.press('Enter');
    await expectFocus('.detail h2');
    await tabTo('button.edit');
    await assertFitsWidth(page);
    await page.keyboard.press('Enter');
    await expectFocus(FIELD);
    await assertFitsWidth(page);
    await page.keyboard.press('ControlOrMeta+A');
    await page.keyboard.type('typed');
    await tabTo('.editor .button.primary');
    await page.keyboard.press('Shift+Tab');
    await expectFocus(FIELD);
    await page.keyboard.press('Control+Enter');
    await tabTo('dialog .button.primary');
    await assertFitsWidth(page);
    await page.keyboard.press('Enter');
    await expectTexts(page.locator(CONTENT), ['typed']);
    await page.keyboard.press('Escape');
    await expectFocus('.rows a');
});
