import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import { until } from './until.js';

/**
 * Runs a task while no member can connect to a follower. The follower still reaches them, so they hear its pre-votes.
 * Its peer address points to a port that accepts connections and never answers. The cluster can restore the
 * real address by itself, so the wrong one is set again until the task ends.
 * @param {import('./cluster.js').Cluster} cluster
 * @param {number} node
 * @param {() => Promise<void>} task
 */
export async function whileCutOff(cluster, node, task) {
    const path = `/v1/cluster/members/kv-${node}`;
    const leader = await cluster.leader();
    const { address } = await cluster.call('GET', path);
    const server = createServer((socket) => socket.on('error', () => {}).resume().unref()).listen(0, '127.0.0.1').unref();
    await once(server, 'listening');
    const { port } = /** @type {import('node:net').AddressInfo} */ (server.address());
    // 409 means that the member has this address already, or that its own correction is in progress.
    const setAddress = async (/** @type {string} */ wanted) => {
        const response = await cluster.fetch('PATCH', path, { json: { address: wanted }, node: leader });
        const body = await response.text();
        assert.ok(response.ok || response.status === 409, body);
    };
    let cut = true;
    const cutting = (async () => {
        while (cut) {
            await setAddress(`127.0.0.1:${port}`);
            await setTimeout(500);
        }
    })();
    try {
        await Promise.race([task(), cutting]);
    } finally {
        cut = false;
        await Promise.allSettled([cutting]);
        await until(async () => {
            await setAddress(address);
            assert.equal((await cluster.call('GET', path, { node: leader })).address, address);
        });
        server.close();
    }
}
