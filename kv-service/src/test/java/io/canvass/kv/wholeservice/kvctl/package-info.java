/**
 * Tests of {@code kvctl} that need the whole service: a node that answers, the jar's main class or its
 * {@code application.yaml}. Any other test of the tool belongs in the module {@code kvctl}.
 */
@NullMarked
package io.canvass.kv.wholeservice.kvctl;

import org.jspecify.annotations.NullMarked;
