import assert from 'node:assert/strict';
import { existsSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from '../harness/index.js';
import { assertFitsWidth } from '../harness/keys.js';
import { verdict } from '../harness/views.js';

test('the last scheduled backup is shown, and stays beside the alarm when the destination fails', async ({ cluster, open }) => {
    const folder = cluster.backupFolder;
    const page = await open('#/cluster', { viewport: { width: 360, height: 740 } });
    const card = page.getByRole('region', { name: 'Scheduled backups' });
    await card.getByText('Succeeded').waitFor();
    assert.match(await card.innerText(), /Last success\s+(just now|\d+ \w+ ago), at /);
    const file = await card.locator('dd').last().innerText();
    assert.ok(existsSync(join(folder, file)), file);

    renameSync(folder, `${folder}-aside`);
    writeFileSync(folder, '');
    try {
        // A new leader looks at the destination at once.
        await cluster.call('POST', '/v1/cluster/leader', { json: { to: `kv-${(await cluster.followers())[0]}` } });
        await verdict(page, '1 alarm needs attention').waitFor();
        await page.getByRole('region', { name: 'Alarms' }).getByText('BACKUP_FAILED').waitFor();
        await card.getByText(`Cannot back up to ${folder}`).waitFor();
        await card.getByText(file).waitFor();
        await assertFitsWidth(page);
    } finally {
        rmSync(folder);
        renameSync(`${folder}-aside`, folder);
    }
    await card.getByText('Succeeded').waitFor();
    await verdict(page, 'Healthy').waitFor();
});

// All nodes of this cluster have the same settings, so this test alters the real response.
test('the first line warns if the leader makes no backups, although no alarm is raised', async ({ cluster, open }) => {
    const page = await open('#/cluster');
    await verdict(page, 'Healthy').waitFor();
    const json = await cluster.call('GET', '/v1/cluster/status');
    json.backup.failure = 'The leader makes no backups, because it has no kv.backup.destination.';
    await page.route(/\/v1\/cluster\/status/, (route) => route.fulfill({ json }));
    await page.locator('.verdict.warn').getByText('Scheduled backups are failing').waitFor();
});
