import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { chromium } from 'playwright-core';
import { ROOT } from './cluster.js';

const SOURCES = join(ROOT, 'kv-service/src/main/resources/io/canvass/kv/console/ui');
/** A name of the loopback address that browsers do not treat as a secure context. */
export const INSECURE_HOST = 'console.test';

/** Starts the Chromium that CHROMIUM names, or else the one on the PATH. */
export function launchBrowser() {
    // The headless shell needs much less CPU time, because it builds no browser window for each page.
    const executablePath = process.env.CHROMIUM || ['chromium-headless-shell', 'chromium', 'chromium-browser', 'google-chrome']
        .flatMap((name) => (process.env.PATH ?? '').split(delimiter).map((folder) => join(folder, name)))
        .find(existsSync);
    if (!executablePath) throw new Error('Chromium is not on the PATH. Install it, or set CHROMIUM to its path.');
    return chromium.launch({
        executablePath,
        args: [
            '--disable-gpu',
            '--disable-quic',
            '--no-first-run',
            '--disable-background-networking',
            '--disable-component-update',
            '--disable-sync',
            '--no-proxy-server',
            `--host-resolver-rules=MAP ${INSECURE_HOST} 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1`,
        ],
        handleSIGINT: false,
        handleSIGTERM: false,
        handleSIGHUP: false,
    });
}

/**
 * Serves the console from the checkout instead of the jar, so that a change needs no build. The content security policy
 * and the libraries are still the node's.
 * @param {import('playwright-core').BrowserContext} context
 * @param {import('./cluster.js').Cluster} cluster
 */
export async function serveSources(context, cluster) {
    const policy = (await cluster.fetch('HEAD', '/ui/')).headers.get('Content-Security-Policy');
    await context.route((url) => /\/ui\/(?!lib\/|check$)/.test(url.pathname), (route) => {
        const name = new URL(route.request().url()).pathname.split('/ui/')[1] || 'index.html';
        const path = join(SOURCES, name);
        const headers = policy ? { 'Content-Security-Policy': policy } : undefined;
        return route.fulfill(existsSync(path) ? { path, headers } : { status: 404 });
    });
}
