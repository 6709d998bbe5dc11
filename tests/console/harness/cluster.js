import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
import { randomBytes, randomInt } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { until, WAIT_MILLIS } from './until.js';

export const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const SCRIPT = join(ROOT, 'bin/cluster');
const NODES = [1, 2, 3];

/** @param {string} language returns that block of the manual's recipe for Keycloak */
export function recipe(language) {
    const blocks = readFileSync(join(ROOT, 'docs/operate/sign-in.md'), 'utf8').split('```');
    return blocks.find((block) => block.startsWith(language))?.slice(language.length) ?? assert.fail(language);
}

/** Three nodes of bin/cluster, with authentication. Nodes have the numbers 1 to 3. */
export class Cluster {
    nodes = NODES;
    /** @type {Set<number>} nodes that are killed, stopped or paused */
    #absent = new Set();
    #directory;
    #httpPort = 0;

    /**
     * Starts a cluster that ends with this process. If CANVASS_CONSOLE_CLUSTER names a directory, the cluster is kept there
     * and stays running for the next run.
     */
    static async start() {
        const kept = process.env.CANVASS_CONSOLE_CLUSTER;
        const cluster = new Cluster(kept || mkdtempSync(join(tmpdir(), 'canvass-console-')));
        if (!kept) process.once('exit', () => cluster.#destroy());
        await cluster.#up();
        return cluster;
    }

    /** @param {string} directory */
    constructor(directory) {
        this.#directory = directory;
        mkdirSync(directory, { recursive: true });
        if (!existsSync(this.#file('admin-token'))) {
            writeFileSync(this.#file('admin-token'), randomBytes(32).toString('hex'), { mode: 0o600 });
        }
        this.backupFolder = this.#file('backups');
        this.adminToken = readFileSync(this.#file('admin-token'), 'utf8');
    }

    /** @param {number} node */
    url(node) {
        return `http://127.0.0.1:${this.#httpPort + node - 1}`;
    }

    /** The etcd port of the first node. */
    etcdUrl() {
        return `http://127.0.0.1:${this.#httpPort + 2 * NODES.length}`;
    }

    /** The nodes trust this issuer. It runs only during the tests that need it. */
    issuerUrl() {
        return `http://127.0.0.1:${this.#httpPort + 3 * NODES.length}/realms/company`;
    }

    /**
     * Sends a request, by default as the admin and to the first node that is running.
     * @param {string} method
     * @param {string} path
     * @param {{body?: BodyInit, json?: unknown, headers?: Record<string, string>, token?: string, node?: number,
     *     signal?: AbortSignal}} [options]
     */
    fetch(method, path, { body, json, headers, token = this.adminToken, node, signal = AbortSignal.timeout(WAIT_MILLIS) } = {}) {
        return fetch(this.url(node ?? NODES.find((n) => !this.#absent.has(n)) ?? 1) + path, {
            method,
            body: json === undefined ? body : JSON.stringify(json),
            headers: { Authorization: `Bearer ${token}`, ...(json === undefined ? {} : { 'Content-Type': 'application/json' }), ...headers },
            signal,
        });
    }

    /**
     * Like fetch, but requires success and returns the response's JSON.
     * @param {Parameters<Cluster['fetch']>} request
     * @returns {Promise<any>}
     */
    async call(...request) {
        const response = await this.fetch(...request);
        const text = await response.text();
        assert.ok(response.ok, `${request[0]} ${request[1]}: ${response.status} ${text}`);
        return text ? JSON.parse(text) : undefined;
    }

    /**
     * Creates a token, and waits until every running node accepts it.
     * @param {{right: string, prefix?: string, key?: string, start?: string, end?: string}[]} rights
     * @param {string} [name] of its principal
     * @returns {Promise<string>}
     */
    async token(rights, name = `test-${randomBytes(4).toString('hex')}`) {
        await this.call('PUT', `/v1/auth/roles/${name}`, { json: { rights } });
        const { token } = await this.call('POST', '/v1/auth/tokens', { json: { name, roles: [name] } });
        for (const node of NODES.filter((n) => !this.#absent.has(n))) {
            await until(() => this.call('GET', '/v1/auth/whoami', { token, node }));
        }
        return token;
    }

    /** Waits until all running nodes name the same running leader, and returns its number. */
    leader() {
        return until(async () => {
            const running = NODES.filter((n) => !this.#absent.has(n));
            const names = await Promise.all(running.map(async (node) => {
                const response = await this.fetch('HEAD', '/v1/kv/leader?consistency=local', { node });
                return response.headers.get('Kv-Leader');
            }));
            const leader = running.find((node) => names.every((name) => name === `kv-${node}`));
            assert.ok(leader, `The nodes name these leaders: ${names}`);
            return leader;
        });
    }

    async followers() {
        const leader = await this.leader();
        return NODES.filter((node) => node !== leader);
    }

    /** @param {...number} nodes */
    kill(...nodes) {
        return this.#takeAway('kill', nodes);
    }

    /** @param {...number} nodes */
    stop(...nodes) {
        return this.#takeAway('stop', nodes);
    }

    /** @param {...number} nodes */
    pause(...nodes) {
        return this.#takeAway('pause', nodes);
    }

    /** @param {...number} nodes */
    resume(...nodes) {
        return this.#bringBack('resume', nodes);
    }

    /** @param {...number} nodes */
    restart(...nodes) {
        return this.#bringBack('start', nodes);
    }

    /** Restarts or resumes every absent node, and waits until all are ready. */
    async restore() {
        if (this.#absent.size > 0) await this.#up();
    }

    /**
     * Runs bin/cluster on this cluster.
     * @param {...string} words
     */
    async script(...words) {
        const { stdout } = await promisify(execFile)(SCRIPT, [...words, '--dir', this.#directory], { env: this.#environment() });
        return stdout;
    }

    /**
     * Runs bin/kvctl as the admin.
     * @param {...string} words
     */
    async kvctl(...words) {
        const env = { ...this.#environment(), KVCTL_URL: this.url(await this.leader()) };
        return (await promisify(execFile)(join(ROOT, 'bin/kvctl'), words, { env })).stdout;
    }

    /** @param {string} command @param {number[]} nodes */
    async #takeAway(command, nodes) {
        nodes.forEach((node) => this.#absent.add(node));
        await this.script(command, ...nodes.map(String));
    }

    /** @param {string} command @param {number[]} nodes */
    async #bringBack(command, nodes) {
        await this.script(command, ...nodes.map(String));
        nodes.forEach((node) => this.#absent.delete(node));
    }

    async #up() {
        if (existsSync(this.#file('cluster.conf'))) {
            this.#httpPort = Number(/^HTTP_PORT=(\d+)/m.exec(readFileSync(this.#file('cluster.conf'), 'utf8'))?.[1]);
        } else {
            this.#httpPort = await freePorts(3 * NODES.length + 1);
        }
        await this.script('up', `--http-port=${this.#httpPort}`, `--peer-port=${this.#httpPort + NODES.length}`,
            `--etcd-port=${new URL(this.etcdUrl()).port}`);
        this.#absent.clear();
        await this.leader();
    }

    #destroy() {
        if (existsSync(this.#file('cluster.conf'))) {
            execFileSync(SCRIPT, ['kill', ...NODES.map(String), '--dir', this.#directory], { env: this.#environment() });
        }
        if (process.exitCode) console.error(`The nodes' logs are in ${this.#directory}.`);
        else rmSync(this.#directory, { recursive: true });
    }

    #environment() {
        return {
            // The jar, flags and training time of the integration tests, whose AOT cache is then reused.
            CANVASS_JAR: join(ROOT, 'kv-service/target/canvass-kv-service.jar'),
            CANVASS_JVM_FLAGS: '-XX:TieredStopAtLevel=1 -XX:C1MaxInlineSize=6 -XX:C1MaxInlineLevel=2 -Djdk.reflect.useNativeAccessorOnly=true' +
                ' -Xms64m -Xmx256m -XX:+UseParallelGC -XX:ParallelGCThreads=2',
            CANVASS_TRAIN_SECONDS: '0',
            // The browser shares the cores with the nodes, and must not cause elections.
            KV_RAFT_ELECTIONTIMEOUT: '4s',
            KV_RAFT_HEARTBEATINTERVAL: '400ms',
            ...process.env,
            KV_BACKUP_DESTINATION: this.backupFolder,
            KV_SECURITY_AUTHENTICATION: 'true',
            KV_SECURITY_ADMINTOKENFILE: this.#file('admin-token'),
            ...Object.fromEntries([...recipe('yaml').matchAll(/(\S+): (.+)/g)]
                .map(([, name, value]) =>
                    [`KV_SECURITY_ISSUERS_COMPANY_${name.replace('-', '_').toUpperCase()}`, value])),
            KV_SECURITY_ISSUERS_COMPANY_URL: this.issuerUrl(),
            KVCTL_TOKEN_FILE: this.#file('admin-token'),
        };
    }

    /** @param {string} name */
    #file(name) {
        return join(this.#directory, name);
    }
}

/**
 * Returns the first of some consecutive free ports. They are below the range that the system gives to outgoing connections,
 * so a killed node finds its ports free again. They are also below those of the Java tests, which run at the same time in CI.
 * @param {number} count
 */
export function freePorts(count) {
    return until(async () => {
        const first = randomInt(10000, 18000);
        for (let port = first; port < first + count; port++) {
            const server = createServer().listen(port, '127.0.0.1');
            await once(server, 'listening');
            await once(server.close(), 'close');
        }
        return first;
    });
}
