package io.canvass.kv.node.replication;

import java.util.Objects;

import io.grpc.Status;

/** The outcome of a request to a peer. */
public sealed interface PeerReply<T> {
    /** The peer responded. The response itself may be a refusal. */
    record Answered<T>(T response) implements PeerReply<T> {}

    /** No response will arrive. */
    sealed interface Failed<T> extends PeerReply<T> {
        Status status();

        /** A phrase for error messages. */
        default String why() {
            return Objects.requireNonNullElse(status().getDescription(), status().getCode().name());
        }
    }

    /**
     * The request was definitely not sent, so it is safe to retry.
     *
     * @param limit the setting whose limit was reached; empty if there is none
     */
    record NotSent<T>(Status status, String limit) implements Failed<T> {
        public NotSent(Status status) {
            this(status, "");
        }

        public NotSent(String why) {
            this(Status.UNAVAILABLE.withDescription(why));
        }
    }

    /** The peer may have received the request and acted on it. */
    record Lost<T>(Status status) implements Failed<T> {
        public Lost(String why) {
            this(Status.UNAVAILABLE.withDescription(why));
        }
    }
}
