/**
 * What the commands of kvctl share. It has no command.
 *
 * <p>Read {@code NodeOptions} and {@code ClusterOptions} for the options, {@code ClusterClient} for a request, and
 * {@code ToolException} and {@code ExitStatus} for a failure. {@code Output} writes UTF-8 in any locale.
 * {@code Connection} combines options and contexts. {@code Session} repeats requests and reads pages, and {@code Listing} prints them.
 */
@NullMarked
package io.canvass.kv.tools.cli;

import org.jspecify.annotations.NullMarked;
