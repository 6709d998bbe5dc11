// Makes the manual's pictures from a real cluster: it stores example data, cuts a follower off, and kills the leader.
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { ROOT } from './harness/cluster.js';
import { whileCutOff } from './harness/cut-off.js';
import { finish, Session } from './harness/index.js';
import { FIELD, press } from './harness/keys.js';
import { verdict } from './harness/views.js';

const FOLDER = join(ROOT, 'docs/images');
const CLIENTS = 4;

// The pictures show the times of the default settings.
process.env.KV_RAFT_ELECTIONTIMEOUT ??= '1s';
const session = await Session.begin();
const { cluster } = session;
await cluster.call('PUT', '/v1/auth/roles/operators', { json: { rights: [{ right: 'admin' }] } });
const { token } = await cluster.call('POST', '/v1/auth/tokens', { json: { name: 'ops', roles: ['operators'] } });
const leader = await cluster.leader();
const [node, lonely] = await cluster.followers();
// A linearizable read makes the node apply the new token.
await cluster.call('GET', '/v1/auth/tokens/ops', { node });
const page = await session.open('#/keys', { node, token, viewport: { width: 1120, height: 640 }, deviceScaleFactor: 1.5, reducedMotion: 'reduce' });

await showKeys();
await showEditor();
await showLocks();
await showElections();
await session.end();
await finish();

async function showKeys() {
    const settings = { currency: 'EUR', timeoutMs: 2500, retries: 2, providers: ['card', 'invoice'], limits: { perOrder: 5000 } };
    const values = [
        ...['cart', 'catalog', 'mailer', 'search'].map((name) => [`${name}.json`, '{"replicas":3}']),
        ['flags/new-checkout', 'on'], ['regions/eu-west', 'active'], ['log-level', 'info'], ['maintenance', 'false'],
        ['payments.json', JSON.stringify(settings, null, 2)],
        ['payments.json', JSON.stringify({ ...settings, timeoutMs: 4000, providers: ['card', 'invoice', 'wallet'] }, null, 2)],
    ];
    const deploy = await cluster.token([{ right: 'write', prefix: 'shop/' }], 'deploy');
    for (const [index, [key, body]] of values.entries()) {
        await cluster.call('PUT', `/v1/kv/shop/config/${key}`,
            { body, token: index < values.length - 1 ? deploy : token });
    }
    await page.evaluate(() => { location.hash = '#/keys/shop/config/?key=shop/config/payments.json&view=history'; });
    await page.getByText('wallet').first().waitFor();
    await save('console-keys');
}

async function showEditor() {
    const body = ['shop:', '  title: Corner shop', '  color: green', '  hours:', '    weekdays: "08:00-18:00"',
        'spring:', '  datasource:', '    url: jdbc:postgresql://db.example.net:5432/shop', ''].join('\n');
    await cluster.call('PUT', '/v1/kv/shop/config/shop.yaml', { body });
    await page.getByRole('link', { name: 'shop.yaml' }).click();
    await page.getByText('Corner shop').waitFor();
    await press(page, 'Edit');
    await page.locator(FIELD).fill(body.replace('  color', ' color'));
    await page.getByText('Invalid YAML').waitFor();
    await save('console-editor');
    await press(page, 'Cancel');
    await press(page, 'Discard');
}

async function showLocks() {
    const waiting = new AbortController();
    for (const [name, ttl, holder, ...waiters] of [
        ['billing/invoice-run', '10m', 'billing-1', 'billing-2', 'billing-3'],
        ['catalog/reindex', '5m', 'search-2', 'search-1'],
        ['db/migration', '30m', 'deploy-4812'],
        ['reports/nightly', '2m', 'cron-1'],
    ]) {
        await cluster.call('PUT', `/v1/locks/${name}`, { json: { owner: holder, ttl } });
        for (const owner of waiters) {
            const headers = { Authorization: `Bearer ${token}`, 'Content-Type': 'application/json' };
            fetch(`${cluster.url(node)}/v1/locks/${name}?wait=1m`, { method: 'PUT', headers, body: JSON.stringify({ owner, ttl }), signal: waiting.signal })
                .catch(() => { /* The wait ends with the abort below. */ });
        }
    }
    await go('Locks');
    await page.getByText('reports/nightly').waitFor();
    await setTimeout(2000);
    await save('console-locks');
    waiting.abort();
}

async function showElections() {
    await go('Elections');
    await whileCutOff(cluster, lonely, () => page.getByText(/failed ([3-9]|\d\d) pre-votes/).waitFor());

    const load = new AbortController();
    const clients = Array.from({ length: CLIENTS }, (_, id) => client(id, load.signal));
    await go('Cluster');
    // The charts cover one minute, and leave out the warm-up.
    await setTimeout(54_000);
    await cluster.kill(leader);
    await verdict(page, `kv-${leader} is unreachable`).waitFor();
    await setTimeout(12_000);
    await save('console');
    load.abort();
    await Promise.all(clients);

    await go('Elections');
    await page.locator('summary', { hasText: 'Election prevented' }).first().click();
    await save('console-elections');
}

/** @param {number} id @param {AbortSignal} signal */
async function client(id, signal) {
    for (let turn = 0; !signal.aborted; turn++) {
        const response = await (turn % 4 === 0
            ? cluster.fetch('PUT', `/v1/kv/shop/sessions/${id}`, { body: String(turn), node })
            : cluster.fetch('GET', '/v1/kv/shop/config/log-level', { node }));
        await response.arrayBuffer();
        await setTimeout(40);
    }
}

/** @param {string} name */
function go(name) {
    return page.getByRole('navigation', { name: 'Pages' }).getByRole('link', { name }).click();
}

/** @param {string} name */
async function save(name) {
    await page.mouse.move(0, 0);
    const height = await page.evaluate(() => Math.ceil(document.body.getBoundingClientRect().height));
    const input = await page.screenshot({ fullPage: true, clip: { x: 0, y: 0, width: 1120, height } });
    mkdirSync(FOLDER, { recursive: true });
    writeFileSync(join(FOLDER, `${name}.png`), execFileSync('pngquant', ['--strip', '--nofs', '--speed', '1', '-'], { input }));
    console.log(`docs/images/${name}.png`);
}
