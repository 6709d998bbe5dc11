/**
 * The gRPC peer transport: streams, handshakes, reconnection and the wire format. It uses the core's message types but
 * no protocol logic.
 *
 * <p>Read {@code Transport} and {@code GrpcTransport} first. To follow a message, read {@code PeerLink} and {@code LaneLink} on
 * the sender, then {@code PeerServer} and {@code InboundStream} on the receiver. {@code Handshake} decides who may connect.
 */
@NullMarked
package io.canvass.raft.transport;

import org.jspecify.annotations.NullMarked;
