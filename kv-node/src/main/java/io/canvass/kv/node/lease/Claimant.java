package io.canvass.kv.node.lease;

import java.util.Optional;

import com.google.protobuf.ByteString;
import io.canvass.proto.kv.v1.Ticket;

/**
 * The holder of a place in the queue of a lock or election. A request renews a place only if its name and ID both
 * match.
 *
 * @param name the owner or candidate
 * @param id tells apart the acquisitions that have one name; may be empty
 */
public record Claimant(String name, String id) {
    /** UTF-8 never has this byte, so no stored name contains it. */
    private static final byte SEPARATOR = (byte) 0xff;

    public static Claimant named(String name) {
        return new Claimant(name, "");
    }

    public static Claimant of(Ticket ticket) {
        ByteString owner = ticket.getOwner();
        for (int at = 0; at < owner.size(); at++) {
            if (owner.byteAt(at) == SEPARATOR) {
                return new Claimant(owner.substring(0, at).toStringUtf8(), owner.substring(at + 1).toStringUtf8());
            }
        }
        return named(owner.toStringUtf8());
    }

    /** The client that has this place, which is the part of its ID before the first '-'. */
    public Optional<String> client() {
        int end = id.indexOf('-');
        return end > 0 ? Optional.of(id.substring(0, end)) : Optional.empty();
    }

    /** The name and ID as the ticket's owner in the store, which compares owners as bytes. */
    public ByteString stored() {
        ByteString stored = ByteString.copyFromUtf8(name);
        return id.isEmpty()
                ? stored
                : stored.concat(ByteString.copyFrom(new byte[] {SEPARATOR})).concat(ByteString.copyFromUtf8(id));
    }
}
