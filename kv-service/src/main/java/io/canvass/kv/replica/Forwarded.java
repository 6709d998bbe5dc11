package io.canvass.kv.replica;

import io.canvass.proto.kv.v1.WriteResponse;

/** The outcome of forwarding a write. */
sealed interface Forwarded {
    /** The leader responded. The response says whether the write was applied. */
    record Answered(WriteResponse response) implements Forwarded {}

    /** The request was never sent, so it was not applied. */
    record NotSent(String why) implements Forwarded {}

    /** The request was never sent because a local limit was reached. */
    record Overloaded(String bound) implements Forwarded {}

    /** The request may have been sent, but no response will arrive. It may have been applied. */
    record Lost(String why) implements Forwarded {}
}
