// The pushes to a folder, and the reserved prefix that has their records.
import assert from 'node:assert/strict';
import { test } from '../harness/index.js';
import { assertFitsWidth, expectTexts, goTo, linkTo, MARKUP, put, stored } from '../harness/keys.js';
import { Checkout, kvctlJson, reporter, reservedOf } from '../harness/pushes.js';

const PUSHES = '.pushes .push';
/** The node answers 404 for a key that has no history. */
const HISTORY = /history=true&limit=10$/;

/** @param {string} folder */
function linkToFolder(folder) {
    return `#/keys/${encodeURI(folder)}`;
}

/**
 * @param {import('../harness/cluster.js').Cluster} cluster
 * @param {string} folder
 * @param {string} name
 * @param {object} fields
 */
function record(cluster, folder, name, fields) {
    return put(cluster, `${reservedOf(folder)}pushes/${name}`,
        JSON.stringify({ format: 2, before: 'hash', ...fields }));
}

test('a folder lists its pushes as kvctl does, with the commands that the pushes have printed',
    async ({ cluster, open, prefix }) => {
    const folder = `${prefix}Ada's 100%2F/`;
    const page = await open(linkToFolder(folder));
    const checkout = new Checkout(cluster, folder);
    const id = checkout.commit({ 'a.yml': 'a: 1' }, MARKUP);
    const first = await checkout.push();
    checkout.write({ 'a.yml': 'a: 2' });
    const second = await checkout.push();
    await cluster.kvctl('undo', '--last', '--yes', folder);
    checkout.write({ 'a.yml': 'a: 3' });
    const unkept = await checkout.push('--keep', '0s');

    const listed = await kvctlJson(cluster, 'pushes', folder);
    assert.equal(listed.length, 4);
    await expectTexts(page.locator(PUSHES), listed.map(({ push }) => `Push ${push}`));
    await expectTexts(page.locator('.pushes .by'), listed.map(({ by }) => `by ${by}`));
    const times = await page.locator('.pushes time')
        .evaluateAll((all) => all.map((one) => one.getAttribute('datetime')));
    assert.deepEqual(times.map((time) => Date.parse(time ?? '')), listed.map(({ time }) => Date.parse(time)));
    await expectTexts(page.locator('.pushes .commit'), [`${id} (modified)`, id, `${id} (modified)`, id]);
    await expectTexts(page.locator('.pushes .commit-author'), Array(4).fill('Ada Lovelace'));
    await expectTexts(page.locator('.pushes .subject'), Array(4).fill(MARKUP));
    await expectTexts(page.locator('.pushes li:nth-child(2) .undoes'), [`undo of ${second.revision}`]);
    await expectTexts(page.locator('.pushes li:not(:nth-child(2)) .command'), [unkept.undo, second.undo, first.undo]);
    assert.equal(await page.locator('.injected').count(), 0);
});

test('malformed records of pushes break nothing, and long ones fit a phone', async ({ cluster, open, prefix }) => {
    const values = ['{', 'null', '[2]', '{"format":3}', Buffer.from([0xff, 0xfe])];
    await Promise.all(values.map((value, index) => put(cluster, `${reservedOf(prefix)}pushes/${index}`, value)));
    const odd = await record(cluster, prefix, 'odd',
        { revision: '1; reboot', undoes: {}, commit: { id: 5, author: [], subject: { toString: 1 } } });
    const empty = await record(cluster, prefix, 'empty', { commit: null });
    const long = await record(cluster, prefix, 'long',
        { commit: { id: 'f'.repeat(40), author: MARKUP, subject: 'x'.repeat(9999) } });
    await record(cluster, prefix, 'converted', { revision: 1, partial: true });
    const page = await open(linkToFolder(prefix), { viewport: { width: 360, height: 640 } });
    await expectTexts(page.locator('.pushes .command'),
        [long.revision, empty.revision, odd.revision, 1].map((revision) => `kvctl undo --push ${revision} ${prefix}`));
    await expectTexts(page.locator('.pushes .commit-author'), [MARKUP, '']);
    await expectTexts(page.locator('.pushes .subject'), ['x'.repeat(400), '']);
    assert.equal(await page.locator('.pushes .by').count(), 3, 'a converted record does not name its pusher');
    assert.equal(await page.locator('.injected').count(), 0);
    assert.equal(await page.locator('.pushes ol').evaluate((list) => list.scrollWidth - list.clientWidth), 0);
    await assertFitsWidth(page);
});

test('a folder without pushes shows nothing about them', async ({ cluster, open, prefix }) => {
    await record(cluster, prefix, 'a', {});
    const page = await open(linkToFolder(prefix));
    await page.locator(PUSHES).waitFor();
    const records = Buffer.from(`${reservedOf(`${prefix}other/`)}pushes/`).toString('base64url');
    const isRead = (/** @type {import('playwright-core').Response} */ response) => response.url().includes(records);
    await Promise.all([page.waitForResponse(isRead), goTo(page, linkToFolder(`${prefix}other/`))]);
    // Reads never overlap, so the second one shows that the page has drawn the first.
    await page.waitForResponse(isRead);
    await expectTexts(page.locator('.detail > :not(.empty)'), []);
});

for (const right of ['report', 'propose']) {
    test(`a token with only the ${right} right browses its keys, and is refused nothing`,
        async ({ cluster, open, prefix, errors }) => {
        const folder = `${prefix}config/`;
        const { revision } = await put(cluster, `${folder}shop.yml`, 'a: 1');
        const push = await record(cluster, folder, 'a', {});
        await (await reporter(cluster, folder))('a', { revision });
        const page = await open('', { token: await cluster.token([{ right, prefix: folder }]) });
        await expectTexts(page.locator(`.instances .badge, ${PUSHES}`), ['current', `Push ${push.revision}`]);
        await page.locator('.rows').getByText('shop.yml').click();
        await page.locator('.value-text').getByText('a: 1').waitFor();
        await page.getByText('Read only').waitFor();
        await put(cluster, `${folder}shop.yml`, 'a: 2');
        await page.locator('.value-text').getByText('a: 2').waitFor();

        const narrow = await open('', { token: await cluster.token([{ right, prefix: `${folder}shop` }]) });
        await narrow.locator('.rows').getByText('shop.yml').click();
        await narrow.locator('.value-text').getByText('a: 2').waitFor();
        await goTo(narrow, linkToFolder(folder));
        await narrow.getByText('It may not list the others').waitFor();
        errors.expect(404, HISTORY);
        await goTo(narrow, `${linkTo(`${folder}shop-old.yml`)}&view=history`);
        await narrow.getByText('To restore an older version from a backup').waitFor();
    });
}

test('the reserved prefix is explained, and offers no change', async ({ cluster, open, prefix }) => {
    const folder = `${reservedOf(prefix)}pushes/`;
    await record(cluster, prefix, 'a', {});
    await record(cluster, prefix, 'a', { undoes: 1 });
    const page = await open('#/keys/');
    const changes = page.locator(':is(a, button).button')
        .filter({ hasText: /New key|Edit|Delete|Restore|Create|Save/ });
    await expectTexts(changes, ['New key']);
    await page.locator('.rows').getByText('.canvass-folders/').click();
    await page.getByText('is reserved for the records of pushes').waitFor();
    await expectTexts(changes, []);
    const key = `${linkToFolder(folder)}?key=${encodeURIComponent(`${folder}a`)}`;
    for (const [fragment, sign] of [[key, '.value-text'], [`${key}&view=history`, '.diff'],
        [`${key}-missing`, ':text("This key does not exist")'],
        [`${linkToFolder(folder)}?view=new`, '.panes:not(.open)']]) {
        await goTo(page, fragment);
        await page.locator(sign).waitFor();
        assert.deepEqual(await changes.allTextContents(), [], fragment);
    }

    // A right on the prefix itself has no effect, so the node would refuse these reads.
    const token = await cluster.token([{ right: 'read', prefix: '.canvass-folders/' }, { right: 'read', prefix }]);
    const other = await open('#/keys/', { token });
    await expectTexts(other.locator('.rows .mono'), [prefix]);
    await goTo(other, key);
    await other.getByText('right to see this key').waitFor();
});

test('after a compaction, the history advises a recorded push, and else a backup',
    async ({ cluster, open, prefix, errors }) => {
    const folder = `${prefix}config/`;
    const checkout = new Checkout(cluster, folder);
    await put(cluster, `${folder}a.yml`, 'a: 1');
    await put(cluster, `${folder}sub/pruned.yml`, 'b: 1');
    checkout.write({ 'a.yml': 'a: 2' });
    const { undo } = await checkout.push('--prune');
    await put(cluster, `${prefix}by-hand`, '1');
    await put(cluster, `${prefix}by-hand`, '2');
    const { revision } = await put(cluster, `${prefix}by-hand`, '3');
    await cluster.call('POST', '/v1/compact', { json: { revision } });

    const page = await open(`${linkTo(`${prefix}by-hand`)}&view=history`);
    await expectTexts(page.locator('.reach code'), ['kv.history', 'kvctl undo KEY --backup FILE']);
    await goTo(page, `${linkTo(`${folder}a.yml`)}&view=history`);
    await expectTexts(page.locator('.reach .command'), [undo]);
    errors.expect(404, HISTORY);
    await goTo(page, `${linkTo(`${folder}sub/never.yml`)}&view=history`);
    await expectTexts(page.locator('.empty .command'), [undo]);
    await page.locator('.empty').getByRole('link', { name: folder }).click();
    await expectTexts(page.locator('.pushes .command'), [undo]);

    await cluster.kvctl(...undo.split(' ').slice(1), '--yes');
    assert.equal((await stored(cluster, `${folder}sub/pruned.yml`))?.text, 'b: 1');
});
