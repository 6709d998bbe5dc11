// Numbers and times as text. The console is in English, so its numbers are too.

const WHOLE = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const SHORT = new Intl.NumberFormat('en', { maximumSignificantDigits: 3 });
const LIST = new Intl.ListFormat('en-GB');
const CLOCK = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' });
const DATE_AND_CLOCK = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'medium' });

/** @param {number | bigint} value "12,345". Do not use it for a revision, which users copy into commands */
export function number(value) {
    return WHOLE.format(value);
}

/** @param {number} value "0.25", "12.3" or "12,345" */
export function decimal(value) {
    return value < 100 ? SHORT.format(Math.round(value * 100) / 100) : number(value);
}

/**
 * @param {number} value
 * @param {string} one
 * @param {string} [many]
 * @returns {string} "1 key" or "2 keys"
 */
export function count(value, one, many = `${one}s`) {
    return `${number(value)} ${value === 1 ? one : many}`;
}

/** @param {number} value "512 B" or "1.5 MiB" */
export function bytes(value) {
    const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
    const power = Math.min(Math.floor(Math.log2(Math.max(value, 1)) / 10), units.length - 1);
    return `${decimal(value / 1024 ** power)} ${units[power] ?? ''}`;
}

/** @param {number} ms "0.4 ms", "1.25 s", "3 min 5 s", "2 h 10 min" or "4 d 1 h" */
export function duration(ms) {
    if (ms < 999.5) {
        return `${decimal(Math.max(ms, 0))} ms`;
    }
    const seconds = Math.round(ms / 1000);
    if (seconds < 60) {
        return `${decimal(ms / 1000)} s`;
    }
    const minutes = Math.floor(seconds / 60);
    const hours = Math.floor(minutes / 60);
    if (minutes < 60) {
        return `${minutes} min ${seconds % 60} s`;
    }
    return hours < 24 ? `${hours} h ${minutes % 60} min` : `${number(Math.floor(hours / 24))} d ${hours % 24} h`;
}

/** @param {number} ms an age: "just now", "12 s ago" or "3 h ago" */
export function ago(ms) {
    const seconds = Math.floor(ms / 1000);
    if (seconds < 60) {
        return seconds < 2 ? 'just now' : `${seconds} s ago`;
    }
    const minutes = Math.floor(seconds / 60);
    if (minutes < 60) {
        return `${minutes} min ago`;
    }
    return minutes < 48 * 60 ? `${Math.floor(minutes / 60)} h ago` : `${Math.floor(minutes / 1440)} d ago`;
}

/** @param {number | string} instant epoch milliseconds or ISO 8601; shown in local time, with the date unless it is today */
export function time(instant) {
    const date = new Date(instant);
    return (date.toDateString() === new Date().toDateString() ? CLOCK : DATE_AND_CLOCK).format(date);
}

/** @param {string[]} words "a, b and c" */
export function list(words) {
    return LIST.format(words);
}
