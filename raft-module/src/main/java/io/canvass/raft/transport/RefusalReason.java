package io.canvass.raft.transport;

import io.canvass.proto.raft.v1.HelloAck;

/** Why a connection or message was refused. {@link Transport#refusals} uses the lower-case names as keys. */
public enum RefusalReason {
    /** Another process with the sender's directory ID is or was connected. */
    DIRECTORY_IN_USE,
    /** Two processes run on copies of one data directory, and the sender is the one that has to stop. */
    DIRECTORY_COPIED,
    /** This process has withdrawn, because its data directory was copied. */
    WITHDRAWN,
    /** The Hello names another cluster. */
    INCONSISTENT_CLUSTER_ID,
    /** The Hello is addressed to another replica. */
    INVALID_VOTER_KEY,
    /** The sender's node ID or directory ID is invalid, or is this replica's own. */
    INVALID_SENDER,
    /** The two sides have no protocol version in common. */
    UNSUPPORTED_VERSION,
    /** The first frame was not a Hello. */
    HELLO_MISSING,
    /** No Hello arrived in time. */
    HELLO_OVERDUE,
    /** A second handshake on the same stream. */
    HELLO_REPEATED,
    /** The response to this replica's Hello was invalid. */
    HELLO_ACK_INVALID,
    /** A response arrived on an incoming stream, or a request arrived on an outgoing stream. */
    WRONG_DIRECTION,
    /** The lane does not carry this type of message. */
    WRONG_LANE,
    /** The peer refused this replica's Hello. */
    REFUSED_BY_PEER,
    /** The response matches no outstanding request on this stream. */
    UNEXPECTED_RESPONSE,
    /** The frame violates the wire format. */
    MALFORMED_FRAME,
    /** The message exceeds the size limit. */
    OVERSIZED_MESSAGE,
    /** The certificate does not name the claimed sender, or does not name a member. */
    FOREIGN_CERTIFICATE,
    /** The TLS handshake failed, for example because the certificate was missing, untrusted or expired. */
    TLS_HANDSHAKE,
    /** A plaintext connection when TLS is required. */
    PLAIN_CONNECTION,
    /** A TLS connection when TLS is off. */
    TLS_CONNECTION,
    /** A connection that does not speak HTTP/2. */
    NOT_HTTP2,
    /** An HTTP/2 connection closed without a valid call, for example after a malformed frame or an unknown method. */
    NO_CALL,
    /** The connection sent nothing in time. */
    SILENT_CONNECTION,
    /** The connection limit was reached. */
    TOO_MANY_CONNECTIONS,
    /** The limit on peer streams was reached. */
    TOO_MANY_STREAMS;

    /** The refusal code to send in the HelloAck. */
    HelloAck.Refusal onTheWire() {
        return switch (this) {
            case DIRECTORY_IN_USE -> HelloAck.Refusal.DIRECTORY_IN_USE;
            case DIRECTORY_COPIED -> HelloAck.Refusal.DIRECTORY_COPIED;
            case INCONSISTENT_CLUSTER_ID -> HelloAck.Refusal.INCONSISTENT_CLUSTER_ID;
            case INVALID_VOTER_KEY -> HelloAck.Refusal.INVALID_VOTER_KEY;
            case UNSUPPORTED_VERSION -> HelloAck.Refusal.UNSUPPORTED_VERSION;
            case FOREIGN_CERTIFICATE -> HelloAck.Refusal.FOREIGN_CERTIFICATE;
            case WITHDRAWN,
                    INVALID_SENDER,
                    HELLO_MISSING,
                    HELLO_OVERDUE,
                    HELLO_REPEATED,
                    HELLO_ACK_INVALID,
                    WRONG_DIRECTION,
                    WRONG_LANE,
                    REFUSED_BY_PEER,
                    UNEXPECTED_RESPONSE,
                    MALFORMED_FRAME,
                    OVERSIZED_MESSAGE,
                    TLS_HANDSHAKE,
                    PLAIN_CONNECTION,
                    TLS_CONNECTION,
                    NOT_HTTP2,
                    NO_CALL,
                    SILENT_CONNECTION,
                    TOO_MANY_CONNECTIONS,
                    TOO_MANY_STREAMS -> HelloAck.Refusal.INVALID_REQUEST;
        };
    }
}
