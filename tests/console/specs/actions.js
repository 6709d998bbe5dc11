import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from '../harness/index.js';
import { expectTexts, goTo, press } from '../harness/keys.js';
import { latestElection, member, verdict } from '../harness/views.js';

/**
 * Presses Tab until an element has the focus, and checks that the focus is visible.
 * @param {import('playwright-core').Locator} target
 */
async function tabTo(target) {
    for (let presses = 0; !await target.evaluate((element) => element === document.activeElement); presses++) {
        assert.ok(presses < 30, `Tab does not reach ${target}`);
        await target.page().keyboard.press('Tab');
    }
    assert.equal(await target.evaluate((element) => getComputedStyle(element).outlineStyle), 'solid');
}

test('leadership is transferred by keyboard, and only after a confirmation', async ({ cluster, open }) => {
    const old = await cluster.leader();
    const page = await open('#/cluster');
    const dialog = page.getByRole('dialog', { name: 'Transfer leadership' });
    /** @type {string[]} */
    const writes = [];
    page.on('request', (request) => request.method() === 'GET' || writes.push(request.url()));
    await verdict(page, 'Healthy').waitFor();

    await tabTo(page.getByRole('button', { name: 'Transfer leadership' }));
    await page.keyboard.press('Enter');
    await dialog.getByText(`kv-${old} hands over to the voter that you choose`).waitFor();
    // The focus starts on Cancel, and then returns to the button.
    await page.keyboard.press('Enter');
    await page.locator('dialog[aria-labelledby=dialog-title]').waitFor({ state: 'detached' });
    assert.deepEqual(writes, []);

    await page.keyboard.press('Enter');
    await tabTo(dialog.getByRole('radio').first());
    await page.keyboard.press('ArrowDown');
    const chosen = Number(/kv-(\d)/.exec(await dialog.locator('label').last().innerText())?.[1]);
    await tabTo(dialog.getByRole('button', { name: 'Transfer', exact: true }));
    await page.keyboard.press('Enter');
    await page.getByText(`kv-${chosen} is now the leader`).waitFor();
    assert.equal(await cluster.leader(), chosen);
    await member(page, chosen).getByText('Leader', { exact: true }).waitFor();

    await tabTo(page.getByRole('link', { name: `kv-${chosen} took over from kv-${old}` }));
    await page.keyboard.press('Enter');
    const latest = latestElection(page);
    await latest.getByRole('heading', { name: 'Leadership was transferred' }).waitFor();
    await tabTo(latest.locator('summary'));
    await page.keyboard.press('Enter');
    await latest.locator('.steps').waitFor({ state: 'hidden' });
});

test('a downloaded backup is a valid snapshot', async ({ cluster, open, prefix }) => {
    const { revision } = await cluster.call('PUT', `/v1/kv/${prefix}saved`, { body: 'yes' });
    const page = await open('#/cluster', { token: await cluster.token([{ right: 'backup' }]) });
    await page.getByRole('button', { name: 'Download backup' }).click();
    const [download] = await Promise.all([
        page.waitForEvent('download'),
        page.getByRole('button', { name: 'Download', exact: true }).click(),
    ]);
    assert.match(download.suggestedFilename(), /^canvass-r\d+-.*\.snapshot$/);
    const body = new Uint8Array(await readFile(await download.path()));
    const verified = await cluster.call('POST', '/v1/snapshot/verify', { body, headers: { 'Content-Type': 'application/octet-stream' } });
    assert.ok(verified.revision >= revision);
});

test('open dialogs follow the cluster, and withdraw what they cannot confirm', async ({ cluster, open, errors }) => {
    const node = await cluster.leader();
    const [killed, other] = await cluster.followers();
    const page = await open('#/cluster', { node });
    const transfer = await open('#/cluster', { node });
    const yes = page.getByRole('dialog').getByText('Yes, it is safe to stop');
    await verdict(page, 'Healthy').waitFor();
    await press(page, `Safe to stop kv-${other}?`);
    await yes.waitFor();

    let answer = () => {};
    const held = new Promise((resolve) => { answer = () => resolve(undefined); });
    await page.route(/members.*safe-to-stop/, (route) => held.then(() => route.fallback()));
    await page.getByRole('dialog').getByText('Loading').waitFor();
    answer();
    await yes.waitFor();

    await press(transfer, 'Transfer leadership');
    await transfer.getByRole('radio', { name: `kv-${killed}` }).check();
    await cluster.kill(killed);
    await page.getByRole('dialog').getByText('No, do not stop it now').waitFor();
    await expectTexts(transfer.locator('.choices .text'), [`kv-${other}`]);
    assert.ok(!await transfer.getByRole('radio').isChecked());
    assert.ok(await transfer.getByRole('button', { name: 'Transfer', exact: true }).isDisabled());

    await press(page, 'Close');
    await press(page, 'Download backup');
    errors.allow(503, /safe-to-stop/);
    await cluster.pause(other);
    await transfer.getByRole('dialog').getByText('The cluster has no leader').waitFor();
    await page.getByRole('button', { name: 'Download this node’s copy' }).waitFor();
    await cluster.resume(other);
    await page.getByRole('button', { name: 'Download', exact: true }).waitFor();
    await transfer.getByRole('dialog').getByText('hands over to the voter').waitFor();
});

test('the browser’s Back closes a dialog', async ({ open }) => {
    const page = await open('#/locks');
    await page.getByRole('heading', { name: 'Locks and leases' }).waitFor();
    await goTo(page, '#/cluster');
    await press(page, 'Download backup');
    await page.getByRole('dialog').waitFor();
    await page.goBack();
    await page.getByRole('dialog').waitFor({ state: 'hidden' });
});
