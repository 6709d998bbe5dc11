import { ApiError, stream } from '../core/api.js';
import { currentStatus } from '../core/cluster.js';
import { bytes } from '../core/format.js';
import { html, nothing } from '../core/html.js';
import { createDialog } from '../parts/dialog.js';
import { banner, errorBanner } from '../parts/states.js';
import { text } from '../parts/text.js';
import { toast } from '../parts/toast.js';

// The node reads its whole state once, for the checksum, before it responds.
const PREPARE_TIMEOUT_MS = 30 * 60_000;
const KEEP_BLOB_MS = 60_000;

export function downloadBackup() {
    const dialog = createDialog('Download a backup');
    /** Undefined if it is not known, as without the monitor right. */
    let leader = currentStatus.value?.leader;
    let local = leader === null;
    let busy = false;
    /** @type {unknown} */
    let failure = nothing;

    function followLeader() {
        if (!busy && leader !== currentStatus.value?.leader) {
            leader = currentStatus.value?.leader;
            local = leader === null;
            draw(failure);
        }
    }

    async function download() {
        busy = true;
        draw(html`<progress aria-label="Download"></progress><p class="hint">The node is preparing the file.</p>`);
        try {
            const query = { consistency: local ? 'local' : undefined };
            const response = await stream('v1/snapshot', { query, signal: dialog.signal, timeoutMs: PREPARE_TIMEOUT_MS, costly: true });
            const size = Number(response.headers.get('Content-Length'));
            const blob = await read(response, (done) => draw(html`
                <progress aria-label="Download" max=${size} value=${done}></progress>
                <p class="hint">${bytes(done)}${size > 0 ? ` of ${bytes(size)}` : ''}</p>`));
            const name = /filename="([^"]+)"/.exec(response.headers.get('Content-Disposition') ?? '')?.[1] ?? 'canvass.snapshot';
            dialog.close();
            save(blob, name);
            toast(html`Downloaded ${text(name)} (${bytes(blob.size)})`);
        } catch (error) {
            busy = false;
            local ||= error instanceof ApiError && error.type === 'no-quorum';
            failure = errorBanner('No backup was saved', error);
            draw(failure);
        }
    }

    /** @param {unknown} state */
    function draw(state) {
        dialog.show(html`
            <p>The file contains all keys, values, leases and token hashes, without encryption. Keep it in a safe place.
                The cluster keeps serving requests.</p>
            ${!local ? nothing : banner('warn',
                leader === null ? 'There is no leader' : 'No leader confirmed the last try',
                'The backup is this node’s own copy, and may lack the latest writes.')}
            ${state}`, html`
            <button class="button" autofocus @click=${dialog.close}>Cancel</button>
            <button class="button primary" aria-disabled=${busy} @click=${() => busy || download()}>
                ${local ? 'Download this node’s copy' : 'Download'}
            </button>`);
    }

    currentStatus.onChange(followLeader, dialog.signal);
    draw(nothing);
}

/**
 * Browsers keep a large blob on disk.
 *
 * @param {Response} response
 * @param {(doneBytes: number) => void} onProgress
 */
async function read(response, onProgress) {
    let done = 0;
    const counter = new TransformStream({
        /** @param {Uint8Array} chunk */
        transform(chunk, controller) {
            done += chunk.length;
            onProgress(done);
            controller.enqueue(chunk);
        },
    });
    try {
        return await new Response(response.body?.pipeThrough(counter)).blob();
    } catch (cause) {
        throw new Error(`The download broke off after ${bytes(done)}. Try again, or use kvctl snapshot save.`, { cause });
    }
}

/**
 * @param {Blob} blob
 * @param {string} name
 */
function save(blob, name) {
    const link = Object.assign(document.createElement('a'), { href: URL.createObjectURL(blob), download: name });
    link.click();
    setTimeout(() => URL.revokeObjectURL(link.href), KEEP_BLOB_MS);
}
