import assert from 'node:assert/strict';
import { whileCutOff } from '../harness/cut-off.js';
import { test, until } from '../harness/index.js';
import { expectTexts } from '../harness/keys.js';

/**
 * Opens the page with an imitated history, because real outages would take minutes.
 * @param {import('../harness/index.js').Session['open']} open
 * @param {object[]} entries the fields in which each entry differs from a quick failover
 */
async function openHistory(open, entries) {
    const page = await open('#/elections');
    const items = entries.map((fields, index) => ({
        id: String(index), kind: 'election', startedAt: '2026-01-01T12:00:00Z',
        endedAt: '2026-01-01T12:00:15Z', over: true,
        epoch: 5, leader: 'kv-2', formerEpoch: 4, formerLeader: 'kv-1', leaderlessMs: 300,
        seenBy: 'kv-2', cause: 'LEADER_GONE',
        rounds: [], omittedRounds: 0, refusals: [], ...fields,
    }));
    const json = { node: 'kv-1', time: '2026-01-01T13:00:00Z', more: false, silent: [], items };
    await page.route(/\/v1\/cluster\/elections/, (route) => route.fulfill({ json }));
    return page;
}

/** @param {import('playwright-core').Page} page */
function tones(page) {
    return page.locator('.election-icon').evaluateAll((icons) => icons.map(({ classList }) => classList[1]));
}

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

test('a long outage stands out, and a short one does not', async ({ open }) => {
    const page = await openHistory(open, [
        { leaderlessMs: 74_000 },
        { leaderlessMs: 74_000, unconfirmed: true },
        { leaderlessMs: 5000 },
        { leaderlessMs: 1200, leader: 'kv-1', epoch: 4 },
    ]);
    const failover = 'kv-2 took over from kv-1';
    await expectTexts(page.locator('summary h2'),
        [`Outage: ${failover}`, failover, failover, 'kv-1 returned as leader']);
    assert.deepEqual(await tones(page), ['danger', 'warn', 'warn', 'info']);
});

test('an election that only restarted members saw says that its start is not known', async ({ open }) => {
    const started = { cause: 'STARTED', formerLeader: undefined, leaderlessMs: undefined };
    const page = await openHistory(open, [started, { ...started, leader: 'kv-1', epoch: 1, formerEpoch: 0 }]);
    await expectTexts(page.locator('.election-title .muted'),
        ['The cause is not known · The time without a leader is not known', 'A node started']);
    assert.deepEqual(await tones(page), ['warn', 'info']);
    assert.match(await page.locator('summary time').first().innerText(), / or earlier$/);
    await page.getByText('The cluster may have lost its leader long before that').waitFor();
});

test('the pre-votes of a leader that was cut off do not appear as a harmless entry', async ({ open }) => {
    const prevented = { kind: 'prevented', candidate: 'kv-1', count: 9,
        formerLeader: undefined, formerEpoch: undefined, leaderlessMs: undefined };
    const page = await openHistory(open,
        [{ ...prevented, cause: 'QUORUM_LOST' }, { ...prevented, cause: 'LEADER_RESIGNED' }]);
    await expectTexts(page.locator('summary h2'),
        ['kv-1, the former leader, was cut off', 'Election prevented: kv-2 stayed leader']);
    await expectTexts(page.locator('.election-title .muted'),
        ['majority', 'leader'].map((lost) => `kv-1 lost contact with the ${lost} · kv-1 failed 9 pre-votes`));
    assert.deepEqual(await tones(page), ['warn', 'ok']);
    await page.locator('details').first().getByText('This entry may cover several interruptions').waitFor();
});
