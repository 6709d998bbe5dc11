// What the tests of the pages Keys and Locks share.
import assert from 'node:assert/strict';
import { until } from './until.js';

/** @typedef {import('./cluster.js').Cluster} Cluster */
/** @typedef {import('playwright-core').Page} Page */

/** An element that would be found, and would log an error, if this were treated as HTML. */
export const MARKUP = '<img class=injected src=x onerror=alert(1)>';
/** The editable part of the field for a value. */
export const FIELD = '.cm-content';
export const WRITES = /\/v1\/kv64\/(?!.*history=true)/;

/** @param {string | Buffer} key */
export function pathOf(key) {
    return `/v1/kv64/${Buffer.from(key).toString('base64url')}`;
}

/**
 * @param {Cluster} cluster
 * @param {string | Buffer} key
 * @param {string | Buffer} value
 * @param {string} [query]
 */
export function put(cluster, key, value, query = '') {
    return cluster.call('PUT', pathOf(key) + query, { body: new Uint8Array(Buffer.from(value)) });
}

/**
 * @param {Cluster} cluster
 * @param {string | Buffer} key
 */
export async function stored(cluster, key) {
    const response = await cluster.fetch('GET', pathOf(key));
    const bytes = Buffer.from(await response.arrayBuffer());
    return response.status === 404 ? undefined
        : { bytes, text: bytes.toString(), version: Number(response.headers.get('Kv-Version')), lease: response.headers.get('Kv-Lease') };
}

/**
 * @param {Cluster} cluster
 * @param {string[]} keys
 */
export function importKeys(cluster, keys) {
    const body = keys.map((key) => `${JSON.stringify({ key, value: 'x' })}\n`).join('');
    return cluster.call('POST', '/v1/import', { body, headers: { 'Content-Type': 'application/x-ndjson' } });
}

/** @param {string} key */
export function linkTo(key) {
    return `#/keys/${key.slice(0, key.lastIndexOf('/') + 1)}?key=${encodeURIComponent(key)}`;
}

/** @param {Page} page @param {string} fragment */
export function goTo(page, fragment) {
    return page.evaluate((hash) => void (location.hash = hash), fragment);
}

/**
 * Waits until the elements have exactly these texts, apart from white space at their ends.
 * @param {import('playwright-core').Locator} elements
 * @param {string[]} expected
 */
export function expectTexts(elements, expected) {
    return until(async () => assert.deepEqual((await elements.allTextContents()).map((text) => text.trim()), expected));
}

/** @param {Page} page @param {string} name */
export function press(page, name) {
    return page.getByRole('button', { name, exact: true }).last().click();
}

/** Presses Save in the editor, and again below the difference. @param {Page} page */
export async function save(page) {
    await press(page, 'Save');
    await page.getByRole('dialog').getByRole('button', { name: 'Save', exact: true }).click();
}

/** @param {Page} page @param {string} text */
export function expectTyped(page, text) {
    const typed = () => page.locator('code-field').evaluate((field) => Reflect.get(field, 'value'));
    return until(async () => assert.equal(await typed(), text));
}

/** @param {Page} page */
export async function assertFitsWidth(page) {
    assert.equal(await page.evaluate(() => Math.max(0, document.documentElement.scrollWidth - document.documentElement.clientWidth)), 0, 'the page scrolls sideways');
}
