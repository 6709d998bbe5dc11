// Shows that the checks on every test can fail.
import assert from 'node:assert/strict';
import { BrowserErrors } from '../harness/errors.js';
import { test, until } from '../harness/index.js';

test('the harness notices script errors, policy violations, failed requests and other hosts', async ({ cluster, open }) => {
    const browser = (await open('', { token: null })).context().browser();
    assert.ok(browser);
    const context = await browser.newContext();
    const errors = new BrowserErrors();
    await errors.observe(context, cluster.url(1));
    errors.expect(418, /never/);
    const page = await context.newPage();
    await page.goto(`${cluster.url(2)}/ui/`);
    await page.evaluate(() => {
        setTimeout(() => {
            throw new Error('injected');
        });
        document.body.setAttribute('style', 'color: red');
        void fetch('missing.js');
    });

    await until(() => {
        for (const kind of [/^Page error.*injected/, /CSP violation/, /status of 404 .*missing\.js/, /^Request to another host/]) {
            assert.match(errors.unexpected().find((line) => kind.test(line)) ?? '', kind);
        }
    });
    assert.throws(() => errors.assertExpectedOccurred(), /418/);
    await context.close();
});
