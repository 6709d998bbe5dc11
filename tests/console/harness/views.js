// Parts of the Cluster and Elections pages that several tests look at.

/** @param {import('playwright-core').Page} page @param {string} title */
export function verdict(page, title) {
    return page.getByRole('region', { name: 'Verdict' }).getByRole('heading', { name: title, exact: true });
}

/** @param {import('playwright-core').Page} page @param {number} node */
export function member(page, node) {
    return page.getByRole('row').filter({ has: page.getByRole('rowheader', { name: `kv-${node}` }) });
}

/** @param {import('playwright-core').Page} page */
export function latestElection(page) {
    return page.locator('details[data-kind=election]').first();
}
