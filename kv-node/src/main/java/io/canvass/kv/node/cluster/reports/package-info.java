/** Merges the members' reports into views of the whole cluster. Pure functions: asking the members belongs in {@code control}. */
@NullMarked
package io.canvass.kv.node.cluster.reports;

import org.jspecify.annotations.NullMarked;
