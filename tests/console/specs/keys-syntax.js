// The editor for files: its layout, its warnings, and the difference before a save.
import assert from 'node:assert/strict';
import { test } from '../harness/index.js';
import { expectTexts, expectTyped, FIELD, linkTo, MARKUP, press, put, save, stored } from '../harness/keys.js';

const CHANGED = 'dialog .diff :is(.removed, .added) td:last-child';

test('a typo is named with its place, and is saved only after the difference and a warning',
    async ({ cluster, open, prefix }) => {
    const key = `${prefix}shop.yaml`;
    const file = `\ufeffshop:\r\n  title: a\r\n  color: ${MARKUP}`;
    await put(cluster, key, file);
    const page = await open(linkTo(key));
    await press(page, 'Edit');
    for (const name of ['ArrowDown', 'ArrowDown', 'Delete']) await page.keyboard.press(name);
    await page.getByRole('status').getByText('Invalid YAML in line 3, column 2').waitFor();
    assert.equal(await page.getByRole('textbox', { name: 'Value' }).getAttribute('aria-invalid'), 'true');
    await expectTexts(page.locator('.cm-line.problem'), [`color: ${MARKUP}`]);
    await press(page, 'Go to line');
    await page.keyboard.type('s');

    await press(page, 'Save');
    await page.getByRole('dialog').getByText('Invalid YAML in line 3').waitFor();
    await expectTexts(page.locator(CHANGED), [`color: ${MARKUP}`, `scolor: ${MARKUP}`]);
    await page.keyboard.press('Escape');
    await page.getByRole('dialog').waitFor({ state: 'hidden' });
    assert.equal((await stored(cluster, key))?.version, 1);

    await press(page, 'Save');
    await press(page, 'Save anyway');
    await page.getByText(`Saved ${key}`).waitFor();
    assert.equal((await stored(cluster, key))?.text, file.replace('  color', ' scolor'));
});

test('files get the errors and warnings of push, and other values get none', async ({ open }) => {
    const page = await open('#/keys/none/');
    const utf16 = (/** @type {string} */ text) => Buffer.from(`\ufeff${text}`, 'utf16le');
    /** @type {[string, string | Buffer, string | null][]} a key, a value, and the place of its problem */
    const cases = [
        ['a.yaml', '', null],
        ['a.YML', 'a: 1\n---\nb: 1\nb: 2\n', 'YAML warning 4'],
        ['a.yaml', 'a:\n\tb: 1\n', 'YAML error 2'],
        ['a.yaml', '- targets: [a]', 'YAML warning 1'],
        ['a.yaml', 'spring.profiles: prod', 'YAML warning 0'],
        ['a.yaml', Buffer.from('a: 1\nb: \xe9\n', 'latin1'), 'YAML error 2'],
        ['a.yaml', utf16('a: é\r\n'), null],
        ['app.v1/data', '# A comment\na: 1\n b: 2\n', 'YAML error 3'],
        ['note', 'Note: a: b', null],
        ['password', '{cipher}0a1b', null],
        ['a.toml', '[["a"]]\nb = 1', null],
        ['a.properties', 'a=1\ndir=C:\\users', 'properties error 2'],
        ['a.json', '{\n// A comment\n}', 'JSON warning 2'],
        ['settings', '{"a": 1\n "b": 2}', 'JSON error 2'],
    ];
    const found = await page.evaluate(async (values) => {
        const { syntaxProblem } = await import(new URL('keys/syntax.js', document.baseURI).href);
        const places = [];
        for (const [key, value] of values) {
            const problem = await syntaxProblem(key, value);
            places.push(problem ? `${problem.format} ${problem.verdict} ${problem.line}` : null);
        }
        return places;
    }, cases.map(([key, value]) => [key, Buffer.from(value).toString('latin1')]));
    assert.deepEqual(found.map((place, at) => `${at} ${place}`), cases.map(([, , place], at) => `${at} ${place}`));
});

test('the editor finds a line that is not drawn, and saves although the check fails',
    async ({ cluster, open, prefix, errors }) => {
    const key = `${prefix}long.properties`;
    const file = Array.from({ length: 1200 }, (_, line) => `name${line}=value`).join('\n');
    await put(cluster, key, file);
    const page = await open(linkTo(key));
    await press(page, 'Edit');
    await page.locator(FIELD).press('Control+f');
    await page.keyboard.type('name1100');
    for (const name of ['Enter', 'Escape', 'x']) await page.keyboard.press(name);
    await expectTyped(page, file.replace('name1100', 'x'));

    await page.route(/ui\/check/, (route) => route.fulfill({ status: 405 }));
    errors.expect(405, /ui\/check/);
    await press(page, 'Save');
    await page.getByRole('dialog').getByText('could not check the syntax').waitFor();
    await press(page, 'Save');
    await page.getByText(`Saved ${key}`).waitFor();
});

test('lines are numbered, and keep their indentation when they wrap or break', async ({ cluster, open, prefix }) => {
    const key = `${prefix}a.yaml`;
    const long = `    text: ${'word '.repeat(60)}end`;
    await put(cluster, key, `a:\n${long}`);
    const page = await open(linkTo(key));
    await press(page, 'Edit');
    await expectTexts(page.locator('.cm-lineNumbers .cm-gutterElement:visible'), ['1', '2']);
    const starts = await page.locator('.cm-line').last().evaluate((line) => {
        const range = document.createRange();
        range.selectNodeContents(line);
        range.setStart(line.firstChild ?? line, '    '.length);
        return [...range.getClientRects()].map(({ left, top }) => ({ left, top }));
    });
    const rows = starts.filter(({ top }, at) => top !== starts[at - 1]?.top);
    assert.ok(rows.length > 1 && rows.every(({ left }) => Math.abs(left - rows[0].left) < 2), JSON.stringify(rows));

    for (const name of ['Control+End', 'Enter', 'b']) await page.keyboard.press(name);
    await expectTyped(page, `a:\n${long}\n    b`);
    await page.keyboard.press('Control+z');
    await expectTyped(page, `a:\n${long}`);

    await page.locator('.cm-scroller').evaluate((scroller) => {
        document.execCommand('insertText', false, '1');
        scroller.dispatchEvent(new Event('scroll'));
    });
    await page.keyboard.type('2');
    await expectTyped(page, `a:\n${long}12`);
});

test('a file of the largest size is edited, checked and saved whole', async ({ cluster, open, prefix }) => {
    const key = `${prefix}large.yaml`;
    const lines = Array.from({ length: 65_536 }, (_, line) => `k${line}: `.padEnd(22, 'v'));
    const file = lines.join('\r\n');
    await put(cluster, key, file);
    const page = await open(linkTo(key));
    await press(page, 'Edit');
    await page.locator(FIELD).press('Control+End');
    await page.keyboard.type(': ');
    await press(page, 'Save');
    await page.getByRole('dialog').getByText('Invalid YAML in line 65,536, column 23').waitFor();
    await press(page, 'Cancel');

    await page.locator(FIELD).press('Backspace');
    await page.keyboard.type('x');
    await save(page);
    await page.getByText(`Saved ${key}`).waitFor();
    const saved = await stored(cluster, key);
    assert.equal(saved?.bytes.length, 1536 * 1024);
    assert.ok(saved.text === `${file}:x`);
});

test('nothing can be entered during the check before a save, which would lose it', async ({ open, prefix }) => {
    const page = await open(`#/keys/${prefix}`);
    await page.getByRole('link', { name: 'New key' }).click();
    let answer = () => {};
    const held = new Promise((resolve) => { answer = () => resolve(undefined); });
    await page.route(/ui\/check/, (route) => held.then(() => route.fallback()));
    await page.getByLabel('Key', { exact: true }).fill(`${prefix}a.yaml`);
    await page.locator(FIELD).fill('a: 1');
    await press(page, 'Create');
    await page.locator('.editor:has([name=key][readonly]):has([type=file]:disabled)')
        .getByRole('button', { name: 'Create' }).waitFor();
    answer();
    await page.getByText(`Saved ${prefix}a.yaml`).waitFor();
});
