/**
 * The load generator and the disk benchmark. The generator shares the machine with the servers,
 * so it uses few threads and does not allocate per request.
 * It uses only public network APIs and no Canvass classes.
 */
@NullMarked
package io.canvass.benchmarks.load;

import org.jspecify.annotations.NullMarked;
