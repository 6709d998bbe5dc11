// The example application, as a real Spring Boot process.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { freePorts, ROOT } from './cluster.js';
import { until } from './until.js';

/** The build writes the class path of the example's tests to the second line. */
const CLASS_PATH = join(ROOT, 'examples/target/class-path.txt');

/**
 * Starts an instance, and waits until it answers or has failed.
 * @param {import('./cluster.js').Cluster} cluster
 * @param {Record<string, string>} settings in place of the example's own
 * @param {AbortSignal} signal ends the instance
 */
export async function startShop(cluster, settings, signal) {
    const [, withTests] = readFileSync(CLASS_PATH, 'utf8').split('\n');
    const path = withTests.split(delimiter).filter((entry) => !entry.endsWith('test-classes')).join(delimiter);
    const [java] = execFileSync(join(ROOT, 'bin/cluster'), ['command'], { encoding: 'utf8' }).split('\n');
    const port = await freePorts(1);
    const all = {
        'spring.config.name': 'none',
        'server.address': '127.0.0.1',
        'server.port': port,
        'canvass.nodes': cluster.nodes.map((node) => cluster.url(node)).join(),
        ...settings,
    };
    const child = spawn(java, ['-Xmx128m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-cp', path,
        'io.canvass.example.ShopApplication', ...Object.entries(all).map(([name, value]) => `--${name}=${value}`)]);
    let log = '';
    [child.stdout, child.stderr].forEach((output) => output.on('data', (data) => { log += data; }));
    const exited = once(child, 'close');
    const kill = () => child.kill('SIGKILL');
    process.once('exit', kill);
    signal.addEventListener('abort', kill);

    const price = async () => Number(await (await fetch(`http://127.0.0.1:${port}/price`)).text());
    await until(() => child.exitCode ?? price());
    if (child.exitCode !== null) {
        await exited;
        assert.fail(`The application did not start:\n${log}`);
    }
    return {
        /** @param {number} expected */
        expectPrice: (expected) => until(async () => assert.equal(await price(), expected)),
    };
}
