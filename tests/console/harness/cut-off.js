import { once } from 'node:events';
import { createServer } from 'node:net';

/**
 * Runs a task while no member can connect to a follower. The follower still reaches them, so they hear its pre-votes.
 * Its peer address points to a port that accepts connections and never answers.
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
    try {
        await cluster.call('PATCH', path, { json: { address: `127.0.0.1:${port}` }, node: leader });
        await task();
    } finally {
        await cluster.call('PATCH', path, { json: { address }, node: leader });
        server.close();
    }
}
