package io.canvass.kv.node.replication;

import java.util.Optional;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.WriteTag;
import io.canvass.raft.core.Bytes;

/**
 * Puts a tag in front of a serialised command, and finds it there. Protobuf allows fields in any order, so neither step needs
 * to parse the command.
 */
final class WriteTags {
    /** Two bytes for the field's number and type, and one for its length. */
    private static final byte[] HEADER = Command.newBuilder().setTag(WriteTag.getDefaultInstance()).build().toByteArray();

    private WriteTags() {}

    /** @param command must have no tag */
    static ByteString tagged(WriteTag tag, Bytes command) {
        return Command.newBuilder().setTag(tag).build().toByteString().concat(UnsafeByteOperations.unsafeWrap(command.array()));
    }

    /** Serialises a command, with its tag in front if it has one. */
    static Bytes serialised(Command command) {
        Bytes untagged = Bytes.wrap(command.toBuilder().clearTag().build().toByteArray());
        return command.hasTag() ? Bytes.wrap(tagged(command.getTag(), untagged).toByteArray()) : untagged;
    }

    /** Empty unless the bytes begin with a valid tag. */
    static Optional<WriteTag> of(Bytes command) {
        byte[] bytes = command.array();
        if (bytes.length < HEADER.length || bytes[0] != HEADER[0] || bytes[1] != HEADER[1]
                || bytes[2] < 0 || bytes[2] > bytes.length - HEADER.length) {
            return Optional.empty();
        }
        try {
            return Optional.of(WriteTag.parser().parseFrom(bytes, HEADER.length, bytes[2]));
        } catch (InvalidProtocolBufferException _) {
            return Optional.empty();
        }
    }
}
