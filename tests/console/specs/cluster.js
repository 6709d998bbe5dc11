import assert from 'node:assert/strict';
import { test, until } from '../harness/index.js';
import { expectTexts } from '../harness/keys.js';
import { latestElection, member, verdict } from '../harness/views.js';

test('when the leader is killed, the other consoles show the election, and its own console waits for it', async ({ cluster, open, errors }) => {
    const old = await cluster.leader();
    const [other] = await cluster.followers();
    const own = await open('#/cluster', { node: old });
    const page = await open('#/cluster', { node: other });
    const elections = await open('#/elections', { node: other });
    await verdict(own, 'Healthy').waitFor();
    await member(page, old).getByText('Leader', { exact: true }).waitFor();

    errors.expect(/net::ERR_/, new RegExp(`^${cluster.url(old)}/v1/(auth/check|cluster/(status|elections))`));
    await cluster.kill(old);
    const leader = await cluster.leader();

    await verdict(page, `kv-${old} is unreachable`).waitFor();
    await page.getByText('survives no further failure').waitFor();
    await page.getByRole('img', { name: `kv-${leader}: Leader` }).waitFor();
    await member(page, old).getByText('Unreachable', { exact: true }).waitFor();
    await member(page, old).getByText('Its peer port refuses connections.').waitFor();
    await page.getByRole('link', { name: `kv-${leader} took over from kv-${old}` }).waitFor();

    const latest = latestElection(elections);
    await latest.getByRole('heading', { name: `kv-${leader} took over from kv-${old}` }).waitFor();
    await latest.getByText(/\d m?s without a leader/).waitFor();
    for (const phase of ['Pre-vote', 'Vote']) {
        const round = latest.locator('.steps > li', { has: elections.getByRole('heading', { name: phase, exact: true }) })
            .filter({ hasText: 'Won' }).filter({ hasText: `kv-${leader} asked` }).last();
        await until(async () => {
            assert.match(await round.innerText(), /Won\s+2 yes, 2 needed/);
            assert.match(await round.getByRole('listitem').filter({ hasText: `kv-${old}` }).innerText(), /No answer/);
        });
    }

    await page.getByRole('button', { name: `Safe to stop kv-${other}?` }).click();
    await page.getByRole('dialog').getByText('No, do not stop it now').waitFor();

    const notice = own.getByRole('alert').filter({ hasText: `kv-${old}, which serves this console, is not answering` });
    await verdict(own, 'State unknown').waitFor();
    assert.equal(await notice.getByRole('link', { name: `Continue on kv-${other}` }).getAttribute('href'), `${cluster.url(other)}/ui/#/cluster`);
    assert.ok(await own.getByRole('button', { name: 'Download backup' }).isDisabled());

    errors.allow(503, new RegExp(`^${cluster.url(old)}/v1/auth/check`));
    await Promise.all([page.close(), elections.close(), cluster.restart(old)]);
    await verdict(own, 'Healthy').waitFor();
    await member(own, old).getByText('Follower', { exact: true }).waitFor();
    assert.equal(await notice.count(), 0);
});

test('without a majority, the page says what to do and still offers a backup', async ({ cluster, open }) => {
    const node = await cluster.leader();
    const followers = await cluster.followers();
    const page = await open('#/cluster', { node });
    await verdict(page, 'Healthy').waitFor();

    await cluster.pause(...followers);
    await verdict(page, `No leader: kv-${node} reaches no majority`).waitFor();
    await page.getByText(`kv-${followers[0]} and kv-${followers[1]} may still have a leader`).waitFor();
    await page.getByText('Bring back 1 voter').waitFor();
    assert.ok(await page.getByRole('button', { name: 'Transfer leadership' }).isDisabled());

    await page.getByRole('button', { name: `Safe to stop kv-${node}?` }).click();
    await page.getByRole('dialog').getByText('The cluster has no leader').waitFor();
    await page.keyboard.press('Escape');

    await page.getByRole('button', { name: 'Download backup' }).click();
    await page.getByText('may lack the latest writes').waitFor();
    await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name: 'Download this node’s copy' }).click()]);

    await page.getByRole('link', { name: 'Elections', exact: true }).click();
    await latestElection(page).getByRole('heading', { name: 'No leader elected yet' }).waitFor();

    await cluster.resume(...followers);
    await page.getByRole('link', { name: 'Cluster', exact: true }).click();
    await verdict(page, 'Healthy').waitFor();
});

test('the first line does not wait for the history of elections', async ({ cluster, open, errors }) => {
    const page = await open('#/cluster', { node: 1 });
    await verdict(page, 'Healthy').waitFor();
    const real = await cluster.call('GET', '/v1/cluster/status', { node: 1 });
    // Every request for the elections hangs. A page that waits for both requests never shows the new status.
    await page.route(/\/v1\/cluster\/elections/, () => {});
    await page.waitForRequest(/\/v1\/cluster\/elections/);
    const json = { ...real, leader: null, quorum: { ...real.quorum, reachable: 1 } };
    await page.route(/\/v1\/cluster\/status/, (route) => route.fulfill({ json }));
    await verdict(page, 'No leader: kv-1 reaches no majority').waitFor();

    errors.expect(502, /\/v1\/cluster\/elections/);
    await page.route(/\/v1\/cluster\/elections/, (route) => route.fulfill({ status: 502 }));
    await page.reload();
    await page.getByText('The latest election could not be read').waitFor();
    await verdict(page, 'No leader: kv-1 reaches no majority').waitFor();
});

// Breaking a link needs root, so this test alters the real responses.
test('the picture and the table name the relay of a detour', async ({ cluster, open }) => {
    const page = await open('#/cluster');
    await verdict(page, 'Healthy').waitFor();
    const real = await cluster.call('GET', '/v1/cluster/status');
    real.members[0].links = [{ to: 'kv-2', state: 'down', relay: 'kv-3' }, { to: 'kv-3', state: 'up' }];
    await page.route(/\/v1\/cluster\/status/, (route) => route.fulfill({ json: real }));

    await page.locator('.topology .link.down').getByText('via kv-3').waitFor();
    await member(page, 1).getByText('kv-2 down, via kv-3').waitFor();
});

// Delaying a link needs root, so this test alters the real responses. OverviewApiTest checks the node's field.
test('a member that only the leader reaches has a broken link, and only a member that runs is offered',
    async ({ cluster, open, errors }) => {
    const [node, other] = await cluster.followers();
    const page = await open('#/cluster', { node });
    await verdict(page, 'Healthy').waitFor();
    const real = await cluster.call('GET', '/v1/cluster/status', { node });
    const { id, voter, address, url } = real.members[other - 1];
    const silent = { id, voter, address, url, state: 'unreachable', detail: 'No answer.', reachedByLeader: true };
    real.members[other - 1] = silent;
    await page.route(/\/v1\/cluster\/status/, (route) => route.fulfill({ json: real }));
    await verdict(page, '1 link is broken').waitFor();
    await member(page, other).getByText(`The leader reaches it, but kv-${node} does not`).waitFor();

    silent.reachedByLeader = false;
    await verdict(page, `kv-${other} is unreachable`).waitFor();
    errors.expect(/net::ERR_/, /auth\/check/);
    await page.route(/auth\/check/, (route) => route.abort());
    await expectTexts(page.getByRole('link', { name: 'Continue on' }), [`Continue on kv-${await cluster.leader()}`]);
});

// Filling a disk needs root, so this test alters the real responses. OverviewApiTest checks that the node sends these fields.
test('the first line counts only healthy voters, and turns red when writes are rejected', async ({ cluster, open }) => {
    const [full] = await cluster.followers();
    const page = await open('#/cluster');
    await verdict(page, 'Healthy').waitFor();
    const fault = `kv-${full} has the alarm DISK_LOW.`;
    /** @type {{failureTolerance: number, writesRejected?: string}} */
    let changes = { failureTolerance: 0 };
    const real = await cluster.call('GET', '/v1/cluster/status');
    real.members[full - 1].fault = fault;
    await page.route(/\/v1\/cluster\/status/, (route) => route.fulfill({ json: { ...real, ...changes } }));

    await verdict(page, `kv-${full} is not healthy`).waitFor();
    await page.getByText('survives no further failure').waitFor();
    await member(page, full).getByText(fault).waitFor();
    await page.getByRole('button', { name: 'Transfer leadership' }).click();
    await page.getByRole('dialog').getByRole('radio').first().waitFor();
    assert.equal(await page.getByRole('radio', { name: `kv-${full}` }).count(), 0);
    await page.keyboard.press('Escape');

    changes = { failureTolerance: 0, writesRejected: 'The disk of the leader is nearly full.' };
    await verdict(page, 'Writes are rejected').waitFor();
    await page.locator('.verdict.danger').getByText('Transfer leadership to a voter with space').waitFor();

    changes = { failureTolerance: -1 };
    await verdict(page, 'Too few voters are healthy').waitFor();
});

test('the charts show requests, and the pages fit a narrow screen', async ({ cluster, open, prefix }) => {
    const page = await open('#/cluster', { viewport: { width: 360, height: 740 } });
    const overflow = () => page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);
    await until(async () => {
        await cluster.call('PUT', `/v1/kv/${prefix}load`, { body: 'x' });
        const [rate] = await page.getByRole('region', { name: 'Requests' }).locator('b').allInnerTexts();
        assert.ok(parseFloat(rate) > 0);
        assert.match(await page.getByRole('region', { name: 'Latency' }).innerText(), /\d m?s mean/);
    });
    assert.equal(await overflow(), 0);
    await page.getByRole('link', { name: 'Elections', exact: true }).click();
    await page.getByRole('region', { name: 'Timeline' }).waitFor();
    assert.equal(await overflow(), 0);
});

test('the charts add up the members’ rates, and skip a restart and a pause', async ({ open }) => {
    const page = await open('', { token: null });
    const { rates, p99Ms } = await page.evaluate(async (module) => {
        const traffic = new (await import(module)).Traffic();
        const counted = (/** @type {string} */ id, /** @type {number} */ atMs, /** @type {number} */ total, startedAt = 'first') => {
            const buckets = [{ leMs: 1, count: 0.98 * total }, { leMs: 5, count: total }, { leMs: 10, count: total }];
            return { id, startedAt, requests: { atMs, total, failed: 0, latency: { count: total, sumMs: total, buckets } } };
        };
        traffic.add([counted('a', 0, 100), counted('b', 0, 500)], 100_000);
        traffic.add([counted('a', 2000, 300), counted('b', 2000, 600)], 102_000);
        traffic.add([counted('a', 3000, 350), counted('b', 2500, 0, 'second')], 103_000);
        traffic.add([counted('a', 33_000, 9000)], 133_000);
        return { rates: traffic.samples.map((/** @type {{rate: number}} */ { rate }) => rate), p99Ms: traffic.p99Ms() };
    }, './cluster/traffic.js');
    assert.deepEqual(rates, [150, 50]);
    assert.equal(p99Ms, 5);
});
