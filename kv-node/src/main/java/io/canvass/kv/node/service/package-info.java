/**
 * The rules that every API shares: rights, limits, budgets, protected prefixes, consistency, idempotency, waits, watches,
 * refusals and audit. Nothing here depends on a wire protocol.
 *
 * <p>An API passes each request to {@code Admission}, and runs its handler inside the resulting {@code Admitted}. The handler
 * calls {@code Writes}, {@code ReadBarrier}, {@code GuardedQueries}, {@code Queues} or {@code Watches}. The API translates a
 * {@code Refusal} with one table.
 */
@NullMarked
package io.canvass.kv.node.service;

import org.jspecify.annotations.NullMarked;
