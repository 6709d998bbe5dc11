import { html } from '../core/html.js';

/**
 * Explains Pre-Vote, and how to cause an election.
 *
 * @param {import('./history.js').History | undefined} history
 */
export function guide(history) {
    // bin/cluster names its nodes kv-1 to kv-9.
    const leader = /^kv-([1-9])$/.exec(history?.items.at(0)?.leader ?? '')?.[1] ?? 'N';
    return html`
        <aside class="guide" aria-label="Guide">
            <section class="stack">
                <h2>How an election works</h2>
                <ol class="stack">
                    <li><b>Pre-vote.</b> A node that misses its leader asks whether it could win. Asking changes nothing.</li>
                    <li><b>Vote.</b> Only if a majority says yes does it start a new epoch and ask for real votes.</li>
                </ol>
                <p>Voters that still hear the leader say no. A node with a bad network therefore cannot depose a
                    healthy leader: the election is <b>prevented</b>.</p>
            </section>
            <section class="stack">
                <h2>Try it on a local cluster</h2>
                <p>Kill the leader, watch this page, and start the node again:</p>
                <pre>bin/cluster kill ${leader}\nbin/cluster start ${leader}</pre>
                <p><code>bin/demo</code> isolates a node of its own cluster, with and without Pre-Vote.</p>
            </section>
        </aside>`;
}
