/** A Spring Boot application that embeds the Raft library. */
@NullMarked
package io.canvass.embedding;

import org.jspecify.annotations.NullMarked;
