// The reserved prefix, where kvctl push and the starter keep their keys about each folder. See FolderKeys in kv-store.

/** @typedef {import('./bytes.js').Bytes} Bytes */

export const RESERVED = '.canvass-folders/';

/** @param {Bytes} name a key or a prefix */
export function isReserved(name) {
    return name.startsWith(RESERVED);
}

/**
 * A token may list this prefix if it may read the folder.
 *
 * @param {Bytes} folder ends with a slash
 * @param {'instances' | 'pushes'} part
 */
export function reservedPrefix(folder, part) {
    return `${RESERVED}${folder.slice(0, -1).replaceAll('%', '%25').replaceAll('/', '%2F')}/${part}/`;
}

/** @param {Bytes} part of a reserved key, which names a folder or a principal */
export function unescaped(part) {
    return part.replaceAll('%2F', '/').replaceAll('%25', '%');
}
