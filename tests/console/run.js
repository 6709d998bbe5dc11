// Runs the files of specs/ in one process, so that they share a cluster and a browser. Arguments select files by name.
import { readdirSync } from 'node:fs';
import { finish } from './harness/index.js';

const folder = new URL('specs/', import.meta.url);
const selected = process.argv.slice(2).map((name) => `${name}.js`);
for (const file of selected.length > 0 ? selected : readdirSync(folder).sort()) {
    await import(new URL(file, folder).href);
}
if ((await finish()) === 0) throw new Error('No test was selected.');
