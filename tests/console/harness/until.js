import { setTimeout } from 'node:timers/promises';

/** The limit of every wait. Only a failing test waits this long. */
export const WAIT_MILLIS = Number(process.env.CANVASS_WAIT_SECONDS ?? 60) * 1000;

/**
 * Repeats a check until it throws no error, and returns its result. After the limit, throws the last error.
 * @template T
 * @param {() => T | Promise<T>} check
 * @returns {Promise<T>}
 */
export async function until(check) {
    const deadline = performance.now() + WAIT_MILLIS;
    for (;;) {
        try {
            return await check();
        } catch (error) {
            if (performance.now() > deadline) throw error;
        }
        await setTimeout(50);
    }
}
