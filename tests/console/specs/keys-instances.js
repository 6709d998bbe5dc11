// The reports of running applications, beside their folder and their files.
import assert from 'node:assert/strict';
import { test } from '../harness/index.js';
import { assertFitsWidth, expectTexts, FIELD, goTo, importKeys, linkTo, MARKUP, press, put, save }
    from '../harness/keys.js';
import { Checkout, kvctlJson, reporter, reservedOf } from '../harness/pushes.js';

const STATES = '.instances .badge';

test('a folder shows its instances with the current ones last, and their reports as text',
    async ({ cluster, open, prefix }) => {
    const report = await reporter(cluster, `${prefix}config/`);
    await report('a', {});
    await report('b', { refusedRevision: 9, problem: MARKUP, profiles: [MARKUP] });
    await report('c', { format: 2 });
    await report('d', { restart: [MARKUP, 'web.size'], restartCount: 102 });
    await report('e', { revision: 0, starting: true, reads: 5, restart: {}, problem: { toString: 1 } });
    await report('f', { problem: 'No contact' });
    const page = await open(`#/keys/${prefix}config/`);
    await expectTexts(page.locator(STATES), ['refused 9', 'behind', 'stale', 'needs a restart', 'starting', 'current']);
    await expectTexts(page.locator('.instances .problem'), [MARKUP, 'The console cannot read this report', 'No contact',
        `In use only after a restart: ${MARKUP}, web.size and 100 more`, '', '']);
    await expectTexts(page.locator('.instance-count'),
        ['6 instances, 1 refused, 1 behind, 1 stale, 1 needs a restart, 1 starting']);
    assert.equal(await page.locator('.injected').count(), 0);

    await Promise.all(['b', 'd', 'e', 'f'].map((name) => report(name, { revision: 10 })));
    await expectTexts(page.locator('.instance-count'), ['6 instances, 1 behind']);
});

test('an instance is behind exactly when kvctl says so', async ({ cluster, open, prefix }) => {
    const folder = `${prefix}config/`;
    const report = await reporter(cluster, `${prefix}config/`);
    await importKeys(cluster, Array.from({ length: 1001 }, (_, index) => `${folder}many/${index}`));
    const { revision } = await put(cluster, `${folder}same.yml`, 'a: 1');
    const cases = {
        'a-file': ['shop.yml'], 'b-subfolder': ['shop/'], 'c-folder': [''], 'd-unchanged': ['same.yml', 'many/'],
        'e-longer-name': ['shop'], 'f-spared': ['spared/'],
    };
    for (const [name, places] of Object.entries(cases)) {
        await report(name, { revision, reads: places.map((place) => folder + place) });
    }
    const page = await open(`#/keys/${folder}`);
    await expectTexts(page.locator(STATES), Array(6).fill('current'));

    await put(cluster, `${folder}spared/leased`, 'x', '?ttl=10m');
    await put(cluster, `${folder}spared/consul/`, '');
    await importKeys(cluster,
        ['spared/.hidden', 'spared/shedlock/job', 'shop.yml', 'shop/a.yml'].map((key) => folder + key));
    const listed = await kvctlJson(cluster, 'instances', folder);
    assert.deepEqual(listed.map(({ state }) => state), [...Array(3).fill('behind'), ...Array(3).fill('current')]);
    await expectTexts(page.locator(`.instances .instance, ${STATES}`),
        listed.flatMap(({ instance, state }) => [instance, state]));
});

test('an instance that still has a deleted file is behind', async ({ cluster, open, prefix }) => {
    const folder = `${prefix}config/`;
    const report = await reporter(cluster, folder);
    await put(cluster, `${folder}gone.yml`, 'a: 1');
    const { revision } = await put(cluster, `${folder}same.yml`, 'a: 1');
    for (const name of ['gone', 'same']) {
        await report(name, { revision, reads: [`${folder}${name}.yml`], found: { [`${folder}${name}.yml`]: 1 } });
    }
    const page = await open(`#/keys/${folder}`);
    await expectTexts(page.locator(STATES), ['current', 'current']);
    await cluster.call('DELETE', `/v1/kv/${folder}gone.yml`);
    await expectTexts(page.locator(STATES), ['behind', 'current']);
    assert.deepEqual((await kvctlJson(cluster, 'instances', folder)).map(({ state }) => state), ['behind', 'current']);
});

test('a value shows that its instances refuse it, lack it or need a restart', async ({ cluster, open, prefix }) => {
    const key = `${prefix}config/shop/app.yml`;
    const report = await reporter(cluster, `${prefix}config/`);
    const { revision } = await put(cluster, key, 'a: 1');
    await report('other', { refusedRevision: 9, reads: [`${prefix}config/other.yml`] });
    const both = (/** @type {object} */ fields) =>
        Promise.all(['a', 'b'].map((name) => report(name, { revision, reads: [key], ...fields })));
    await both({});
    const page = await open(linkTo(key));
    const sign = page.locator('.detail .banner strong');
    await press(page, 'Edit');
    await page.locator(FIELD).fill('a: x');
    await save(page);
    await expectTexts(sign, ['2 of 2 instances with this key are behind']);

    const { items: [saved] } = await cluster.call('GET', `/v1/kv?prefix=${key}`);
    await both({ refusedRevision: saved.revision, problem: MARKUP });
    await expectTexts(sign, [`2 of 2 instances with this key refused revision ${saved.revision}`]);
    await page.locator('.detail .banner').getByText(MARKUP).waitFor();
    await both({ revision: saved.revision, restart: ['a'], restartCount: 1 });
    await expectTexts(sign, ['2 of 2 instances with this key need a restart']);
    await both({ revision: saved.revision });
    await expectTexts(sign, []);
});

test('reports that cannot be read are withdrawn, with the reason', async ({ cluster, open, prefix, errors }) => {
    const reports = `${reservedOf(`${prefix}config/`)}instances/`;
    const report = await reporter(cluster, `${prefix}config/`);
    await report('a', {});
    const page = await open(`#/keys/${prefix}config/`);
    await expectTexts(page.locator(STATES), ['current']);
    errors.expect(502, /v1\/kv\?/);
    let failing = true;
    await page.route((url) => url.searchParams.get('prefix64') === Buffer.from(reports).toString('base64url'),
        (route) => failing ? route.fulfill({ status: 502 }) : route.fallback());
    await page.getByText('The instances could not be read').waitFor();
    assert.equal(await page.locator(STATES).count(), 0);
    await goTo(page, linkTo(`${prefix}config/a.yml`));
    await page.locator('.detail .empty').getByText('The instances could not be read').waitFor();
    await page.goBack();
    failing = false;
    await expectTexts(page.locator(STATES), ['current']);
});

test('each instance has the principal and the commit that kvctl shows', async ({ cluster, open, prefix }) => {
    const folder = `${prefix}config/`;
    const report = await reporter(cluster, folder);
    const checkout = new Checkout(cluster, folder);
    const { revision: early } = await put(cluster, `${folder}a.yml`, 'a: 0');
    const old = checkout.commit({ 'a.yml': 'a: 1', 'b.yml': 'b: 1', 'c.yml': 'c: 1' }, 'First');
    const first = await checkout.push();
    const latest = checkout.commit({ 'a.yml': 'a: 2' }, 'Second');
    const second = await checkout.push();
    const edit = await put(cluster, `${folder}c.yml`, 'c: 2');
    const at = (/** @type {{revision: number}} */ { revision }, /** @type {string} */ file) =>
        ({ revision, reads: [folder + file] });
    await report('refuses', { ...at(first, 'a.yml'), refusedRevision: second.revision }, '-');
    await report('before-any-push', at({ revision: early }, 'a.yml'));
    await report('before-the-edit', at(second, 'c.yml'));
    await report('without-a-count', { ...at(first, 'b.yml'), restartCount: undefined });
    await report('same-name', at(first, 'b.yml'), 'company%2Fada%25');
    await report('same-name', at(edit, 'c.yml'));
    const expected = [
        ['refuses', old, 'refused'],
        ['before-any-push of shop', '', 'behind'],
        ['before-the-edit of shop', latest, 'behind'],
        ['without-a-count of shop', old, 'unknown'],
        ['same-name of company/ada%', latest, 'current'],
        ['same-name of shop', `${latest} (edited since)`, 'current'],
    ];
    const lines = await kvctlJson(cluster, 'instances', folder);
    const listed = lines.map(({ instance, principal, commit, edited, state }) => [
        instance + (principal && ` of ${principal}`),
        (commit?.id.slice(0, 12) ?? '') + (edited ? ' (edited since)' : ''),
        state,
    ]);
    assert.deepEqual(listed.sort(), [...expected].sort());

    const page = await open(`#/keys/${folder}`);
    await expectTexts(page.locator('.instances .commit'), expected.map(([, commit]) => commit));
    const names = await page.locator('.instances td:first-child').allTextContents();
    assert.deepEqual(names.map((name) => name.replace(/\s+/g, ' ').trim()), expected.map(([name]) => name));
    const states = await page.locator(STATES).allTextContents();
    assert.deepEqual(states.map((state) => state.split(' ')[0]), expected.map(([, , state]) => state));
});

test('a subfolder shows the instances that read it, or the right that is missing',
    async ({ cluster, open, prefix }) => {
    const folder = `${prefix}config/`;
    const report = await reporter(cluster, folder);
    const { revision } = await put(cluster, `${folder}shop/app.yml`, 'a: 1');
    await report('file', { refusedRevision: revision, reads: [`${folder}shop/app.yml`] });
    await report('other', { revision, reads: [`${folder}shop.yml`] });
    await report('whole', { revision, reads: [folder] });
    const page = await open(`#/keys/${folder}shop/`);
    await expectTexts(page.locator('.instances .instance'), ['file', 'whole']);
    await expectTexts(page.locator('.instances .imported'), Array(2).fill(`imports ${folder}`));

    const token = await cluster.token([{ right: 'read', prefix: `${folder}shop/` }]);
    const narrow = await open(`#/keys/${folder}shop/`, { token });
    await expectTexts(narrow.locator('.unseen .mono'), [folder]);
    await goTo(narrow, linkTo(`${folder}shop/app.yml`));
    await narrow.locator('.value-text').waitFor();
    await expectTexts(narrow.locator('.unseen .mono'), [folder]);
});

test('on a phone, instances stay during a pause, and names keep whole words', async ({ cluster, open, prefix }) => {
    const report = await reporter(cluster, `${prefix}config/`);
    await report('billingservice@productionhost', { problem: 'A long text. '.repeat(9) });
    const page = await open(`#/keys/${prefix}config/`, { viewport: { width: 360, height: 640 } });
    await press(page, 'Pause');
    await page.getByText('Paused').waitFor();
    const name = page.locator('.instances .instance .text');
    await name.waitFor();
    assert.equal(await name.evaluate((element) => element.getClientRects().length), 1);
    const badge = await page.locator(STATES).boundingBox();
    assert.ok(badge && badge.x + badge.width <= 360);
    await assertFitsWidth(page);
});
