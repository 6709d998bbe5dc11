// A Git checkout that the real kvctl pushes, and the keys that it and the starter keep about a folder.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { put } from './keys.js';

/** @typedef {import('./cluster.js').Cluster} Cluster */

/** @param {string} folder ends with a slash */
export function reservedOf(folder) {
    return `.canvass-folders/${folder.slice(0, -1).replaceAll('%', '%25').replaceAll('/', '%2F')}/`;
}

/**
 * Returns a function that writes an instance's report.
 * @param {Cluster} cluster
 * @param {string} folder ends with a slash
 * @returns {Promise<(name: string, fields: object, principal?: string) => Promise<unknown>>}
 */
export async function reporter(cluster, folder) {
    const { id } = await cluster.call('POST', '/v1/leases', { json: { ttl: '10m' } });
    const usual = {
        format: 1, profiles: ['prod'], revision: 7, refusedRevision: 0, problem: '', reads: [], restartCount: 0,
    };
    return (name, fields, principal = 'shop') => put(cluster, `${reservedOf(folder)}instances/${principal}/${name}`,
        JSON.stringify({ ...usual, ...fields }), `?lease=${id}`);
}

/**
 * Runs a command of kvctl with --json, and returns its lines.
 * @param {Cluster} cluster
 * @param {string} command
 * @param {...string} words
 * @returns {Promise<any[]>}
 */
export async function kvctlJson(cluster, command, ...words) {
    return (await cluster.kvctl(command, '--json', ...words)).trim().split('\n').map((line) => JSON.parse(line));
}

export class Checkout {
    #directory = mkdtempSync(join(tmpdir(), 'canvass-checkout-'));
    #cluster;
    #folder;

    /** @param {Cluster} cluster @param {string} folder the prefix to push to */
    constructor(cluster, folder) {
        this.#cluster = cluster;
        this.#folder = folder;
        process.once('exit', () => rmSync(this.#directory, { recursive: true }));
        this.#git(['init', '--quiet']);
    }

    /** @param {Record<string, string>} files */
    write(files) {
        Object.entries(files).forEach(([name, content]) => writeFileSync(join(this.#directory, name), content));
    }

    /**
     * Returns the commit's ID, as short as kvctl prints it.
     * @param {Record<string, string>} files
     * @param {string} subject
     */
    commit(files, subject) {
        this.write(files);
        this.#git(['add', '.']);
        this.#git(['-c', 'user.name=Ada Lovelace', '-c', 'user.email=ada@example.net', 'commit', '--message', subject]);
        return this.#git(['rev-parse', 'HEAD']).slice(0, 12);
    }

    /**
     * @param {...string} options
     * @returns {Promise<{revision: number, undo: string}>}
     */
    async push(...options) {
        return (await kvctlJson(this.#cluster, 'push', ...options, this.#directory, this.#folder)).at(-1);
    }

    /** @param {string[]} words */
    #git(words) {
        // A hook's variables would name the project's own repository, and the user's settings may sign commits.
        const env = { PATH: process.env.PATH, GIT_CONFIG_GLOBAL: '/dev/null', GIT_CONFIG_NOSYSTEM: '1' };
        return execFileSync('git', words, { cwd: this.#directory, env, encoding: 'utf8', stdio: 'pipe' });
    }
}
