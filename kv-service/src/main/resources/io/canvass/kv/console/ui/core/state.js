/**
 * A value that reports its changes.
 *
 * @template T
 */
export class State {
    #changes = new EventTarget();
    #value;

    /** @param {T} value plain data */
    constructor(value) {
        this.#value = value;
    }

    get value() {
        return this.#value;
    }

    /** @param {T} value */
    set(value) {
        if (JSON.stringify(value) !== JSON.stringify(this.#value)) {
            this.#value = value;
            this.#changes.dispatchEvent(new Event('change'));
        }
    }

    /**
     * @param {() => void} listener
     * @param {AbortSignal} [signal] removes the listener
     */
    onChange(listener, signal) {
        this.#changes.addEventListener('change', () => listener(), signal ? { signal } : {});
    }
}
