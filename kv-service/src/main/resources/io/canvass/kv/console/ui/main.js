import * as cluster from './cluster/page.js';
import { may, startSession } from './core/session.js';
import * as elections from './elections/page.js';
import * as keys from './keys/page.js';
import * as locks from './locks/page.js';
import { startRouter } from './core/router.js';
import { startFrame } from './shell/frame.js';

// All pages load at the start, because a module cannot be fetched once this node is gone.
const pages = [
    { name: 'cluster', title: 'Cluster', mount: cluster.mount },
    { name: 'elections', title: 'Elections', mount: elections.mount },
    { name: 'keys', title: 'Keys', mount: keys.mount },
    { name: 'locks', title: 'Locks', mount: locks.mount },
];

// These are the newest features that the console needs.
if ('any' in AbortSignal && CSS.supports('color', 'light-dark(red, red)')) {
    startFrame(pages);
    await startSession();
    startRouter(pages, home);
} else {
    document.body.textContent = 'This browser is too old for the console. It needs Chrome 123, Firefox 124 or Safari 17.5.';
}

/** Without the monitor right, the console starts at a page that the token may use. */
function home() {
    return may('monitor') ? undefined : may('lock') && !may('read') ? '#/locks' : keys.firstLink();
}
