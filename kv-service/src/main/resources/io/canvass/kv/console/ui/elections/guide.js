import { html } from '../core/html.js';

/** Explains Pre-Vote, and how to cause an election. */
export function guide() {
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
                <pre>bin/cluster kill leader\nbin/cluster start</pre>
                <p><code>bin/demo</code> shows a prevented election in the terminal, on a cluster of its own.</p>
            </section>
        </aside>`;
}
