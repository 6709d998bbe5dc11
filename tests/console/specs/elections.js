import assert from 'node:assert/strict';
import { whileCutOff } from '../harness/cut-off.js';
import { test, until } from '../harness/index.js';

test('the refused pre-votes of a node that is cut off appear as a prevented election', async ({ cluster, open }) => {
    const leader = await cluster.leader();
    const [lonely, other] = await cluster.followers();
    const { epoch } = await cluster.call('GET', '/v1/cluster');
    const page = await open('#/elections', { node: leader });
    const latest = page.locator('details').first();

    await whileCutOff(cluster, lonely, () => until(async () => {
        const shown = await latest.innerText();
        assert.match(shown, new RegExp(`Election prevented: kv-${leader} stayed leader`));
        assert.match(shown, new RegExp(`kv-${lonely} asked: “Would you vote for me\\?”`));
        assert.match(shown, new RegExp(`kv-${other}\\s+No\\s+Its leader is alive`));
        assert.match(shown, new RegExp(`The epoch stayed at ${epoch}\\b`));
    }));
    await cluster.leader();
    assert.equal((await cluster.call('GET', '/v1/cluster')).epoch, epoch);
});
