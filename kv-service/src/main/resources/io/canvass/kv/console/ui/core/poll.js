import { connection } from './session.js';

/**
 * Runs a task now, and again `everyMs` after each run has ended, so runs never overlap. Pauses while the tab is hidden,
 * the node is gone or a token is needed.
 *
 * @param {() => Promise<void>} task
 * @param {{everyMs: number, signal: AbortSignal, onError: (error: unknown) => void}} options
 * @returns {() => void} runs the task as soon as possible
 */
export function poll(task, { everyMs, signal, onError }) {
    let timer = 0;
    let running = false;
    let wanted = false;

    async function run() {
        clearTimeout(timer);
        wanted = running;
        if (running || signal.aborted || document.hidden || connection.value !== 'ready') {
            return;
        }
        running = true;
        try {
            await task();
        } catch (error) {
            if (!signal.aborted) {
                onError(error);
            }
        }
        running = false;
        timer = window.setTimeout(refresh, wanted ? 0 : everyMs);
    }

    function refresh() {
        void run();
    }

    document.addEventListener('visibilitychange', refresh, { signal });
    connection.onChange(refresh, signal);
    refresh();
    return refresh;
}
