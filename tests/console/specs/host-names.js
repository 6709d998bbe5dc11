// DNS rebinding: a page comes from its owner's server, and its name then leads to a node without authentication.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { INSECURE_HOST } from '../harness/browser.js';
import { freePorts } from '../harness/cluster.js';
import { test, until } from '../harness/index.js';

test('a page under another host name can neither read nor write a default node', async ({ cluster, open, errors }) => {
    const port = await freePorts(2);
    const base = `http://127.0.0.1:${port}`;
    const owner = createServer((_, response) => response.setHeader('Connection', 'close').end('A page'));
    await once(owner.listen(port, '127.0.0.1'), 'listening');
    const page = await open('', { base, host: INSECURE_HOST, token: null });
    owner.close().closeAllConnections();

    const folder = mkdtempSync(join(tmpdir(), 'canvass-default-'));
    const [java, ...options] = (await cluster.script('command')).trim().split('\n');
    const settings = [`--server.port=${port}`, `--kv.peer.port=${port + 1}`, `--kv.data-dir=${folder}`];
    const node = spawn(java, [...options, ...settings], { stdio: 'ignore' });
    const exited = once(node, 'exit');
    const kill = () => node.kill('SIGKILL');
    process.once('exit', kill);
    try {
        await until(async () => assert.ok((await fetch(`${base}/v1/kv/a`, { method: 'PUT', body: 'secret' })).ok));
        errors.expect(403, /\/v1\//);
        errors.allow(/403|net::ERR_/, /favicon/);
        for (const line of ['GET /v1/kv/a', 'GET /v1/snapshot', 'PUT /v1/kv/a', 'DELETE /v1/kv?all=true']) {
            const answer = await page.evaluate(async ([method, path]) =>
                (await fetch(path, { method, headers: { 'Kv-Console': '1' } })).text(), line.split(' '));
            assert.match(answer, /unknown-host/, line);
        }
        assert.equal(await (await fetch(`${base}/v1/kv/a`)).text(), 'secret');
    } finally {
        process.off('exit', kill);
        kill();
        await exited;
        rmSync(folder, { recursive: true });
    }
});
