import assert from 'node:assert/strict';
import { signIn, test } from '../harness/index.js';

const MARKUP = '<img src=x class=injected>';

test('a node refuses markup in a member’s ID and address, and a script as its URL', async ({ cluster }) => {
    const { address, url } = await cluster.call('GET', '/v1/cluster/members/kv-1');
    const valid = { id: 'kv-9', address, url };
    for (const change of [{ id: MARKUP }, { address: `${MARKUP}:9` }, { url: 'javascript:alert(1)' }, { url: `${url}/${MARKUP}` }]) {
        const response = await cluster.fetch('POST', '/v1/cluster/members?dry-run=true', { json: { ...valid, ...change } });
        assert.equal(response.status, 400);
        assert.match((await response.json()).detail, new RegExp(`'${Object.keys(change)[0]}'`));
    }
});

// No real node can have such a name, so this test alters the real responses on their way to the page.
test('markup in node names, alarms and reasons stays text, and a script URL is not a link', async ({ cluster, open }) => {
    const page = await open('#/cluster', { token: null });
    await page.route(/\/v1\/(cluster\/(status|elections)|auth\/check)/, async (route) => {
        const json = JSON.parse(await (await route.fetch()).text(), (name, value) => {
            if (name === 'alarms') return [{ node: MARKUP, code: 'DISK_LOW', detail: MARKUP, remedy: `Free ${MARKUP}`, runbook: MARKUP }];
            if (name === 'url') return 'javascript:alert(1)//';
            if (typeof value !== 'string') return value;
            return ['address', 'version', 'detail', 'reason', 'principal'].includes(name) ? MARKUP : value.replace(/^kv-\d$/, `$&\u202E${MARKUP}`);
        });
        await route.fulfill({ json });
    });
    await signIn(page, cluster.adminToken);
    const name = `kv-2\\u202E${MARKUP}`;
    const assertOnlyText = async () => {
        assert.equal(await page.locator('.injected, a:not([href^="#"])').count(), 0);
        assert.doesNotMatch(await page.locator('body').textContent() ?? '', /\u202E/);
    };

    await page.getByRole('rowheader').filter({ hasText: name }).waitFor();
    await page.getByRole('heading', { name: '1 alarm needs attention' }).waitFor();
    await page.getByRole('region', { name: 'Alarms' }).getByText(`What to do: Free ${MARKUP}`).waitFor();
    await page.getByRole('button', { name: 'Transfer leadership' }).click();
    await page.getByRole('dialog').getByText(MARKUP).first().waitFor();
    await assertOnlyText();

    await page.keyboard.press('Escape');
    await page.getByRole('link', { name: 'Elections', exact: true }).click();
    await page.locator('summary').getByRole('heading').getByText(MARKUP).first().waitFor();
    await assertOnlyText();
    await page.unrouteAll({ behavior: 'wait' });
});
