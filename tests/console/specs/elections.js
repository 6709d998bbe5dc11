import assert from 'node:assert/strict';
import { setTimeout } from 'node:timers/promises';
import { whileCutOff } from '../harness/cut-off.js';
import { test, until } from '../harness/index.js';
import { expectTexts, pathOf } from '../harness/keys.js';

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

test('a leader that was cut off is named, and its second cut gets a new entry', async ({ cluster, open, prefix }) => {
    const former = await cluster.leader();
    await cluster.pause(former);
    const leader = await cluster.leader();
    const { epoch } = await cluster.call('GET', '/v1/cluster', { node: leader });
    const address = async () =>
        (await cluster.call('GET', `/v1/cluster/members/kv-${former}`, { node: leader })).address;
    const failedPreVotes = async () => {
        /** @type {{items: {epoch: number, candidate: string, count: number}[]}} */
        const { items } = await cluster.call('GET', '/v1/cluster/elections', { node: leader });
        return items.filter((item) => item.candidate === `kv-${former}` && item.epoch === epoch)
            .reduce((sum, { count }) => sum + count, 0);
    };
    const hearsLeader = async () => {
        const key = `${prefix}heard`;
        const { revision } = await cluster.call('PUT', pathOf(key), { body: 'yes', node: leader });
        await until(async () => {
            const response = await cluster.fetch('HEAD', `${pathOf(key)}?consistency=local`, { node: former });
            assert.equal(response.headers.get('ETag'), `"${revision}"`);
        });
    };

    const real = await address();
    await whileCutOff(cluster, former, async () => {
        await until(async () => assert.notEqual(await address(), real));
        await cluster.resume(former);
        await until(async () => assert.ok(await failedPreVotes() > 0));
    });
    // An interruption ends after 3 s of contact.
    await hearsLeader();
    await setTimeout(3000);
    await hearsLeader();
    const before = await failedPreVotes();
    await whileCutOff(cluster, former, () => until(async () => assert.ok(await failedPreVotes() > before)));

    const page = await open('#/elections', { node: leader });
    await until(async () => assert.deepEqual((await page.locator('summary h2').allInnerTexts()).slice(0, 2),
        [`Election prevented: kv-${leader} stayed leader`, `kv-${former}, the former leader, was cut off`]));
    assert.deepEqual((await tones(page)).slice(0, 2), ['ok', 'warn']);
    await page.locator('summary').nth(2).getByText(`kv-${leader} took over from kv-${former}`).waitFor();
});

test('an outage says that its start is not known once its witnesses have restarted', async ({ cluster, open }) => {
    const witness = await cluster.leader();
    const followers = await cluster.followers();
    await cluster.kill(...followers);
    await until(async () => {
        const { items: [{ kind, over }] } = await cluster.call('GET', '/v1/cluster/elections');
        assert.deepEqual({ kind, over }, { kind: 'election', over: false });
    });
    await cluster.restart(...followers);
    /** Opens the entry of the election that the current leader won. */
    const openElection = async () => {
        await cluster.leader();
        const { epoch } = await cluster.call('GET', '/v1/cluster');
        const page = await open('#/elections', { node: followers[0] });
        const hasText = new RegExp(`became the leader of epoch ${epoch}\\b`);
        return { page, entry: page.locator('details[data-kind=election]', { hasText }) };
    };
    const expectUnknownStart = async (/** @type {import('playwright-core').Locator} */ entry) => {
        await expectTexts(entry.locator('.election-title .muted'),
            ['The cause is not known · The time without a leader is not known']);
        assert.match(await entry.locator('summary time').innerText(), / or earlier$/);
        assert.equal(await entry.locator('.election-icon.warn').count(), 1);
    };

    const outage = await openElection();
    await outage.entry.getByText(/The leader lost its majority · .*\d s without a leader/).waitFor();
    await cluster.kill(witness);
    await expectUnknownStart(outage.entry);
    await outage.page.close();

    await cluster.kill(...followers);
    const killedAt = Date.now();
    await cluster.restart(...cluster.nodes);
    const { page, entry } = await openElection();
    await expectUnknownStart(entry);
    await page.getByText(/Elections and outages before .* are not known/).waitFor();
    assert.ok(Date.parse((await cluster.call('GET', '/v1/cluster/elections')).recordsSince) >= killedAt);
});
