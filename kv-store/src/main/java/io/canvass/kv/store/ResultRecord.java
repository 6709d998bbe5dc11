package io.canvass.kv.store;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.canvass.kv.store.model.StoreException;
import io.canvass.proto.kv.v1.Result;

/**
 * What the {@link ResultQueue} keeps of one result. It is stored as the form (1 byte), the number of the large result, the
 * length of the digest (1 byte), the digest and the result.
 *
 * @param large the number of the copy in {@link LargeResults}; meaningless for {@link Form#WHOLE}
 * @param digest identifies the client's request
 */
record ResultRecord(Form form, long large, ByteString digest, Result result) {
    /** How much of the result the record holds. */
    enum Form {
        WHOLE(1),
        /** See {@link ResultOutlines}. */
        OUTLINE(2),
        /** Only the revision, and whether a transaction's comparisons held. */
        REVISION(3);

        private final byte code;

        Form(int code) {
            this.code = (byte) code;
        }

        private static Form of(byte code) {
            for (Form form : values()) {
                if (form.code == code) {
                    return form;
                }
            }
            throw StoreException.damaged("the stored result of an idempotency key has the unknown form " + code);
        }
    }

    ByteString encode() {
        ByteBuffer row = ByteBuffer.allocate(2 + Long.BYTES + digest.size() + result.getSerializedSize());
        row.put(form.code).putLong(large).put((byte) digest.size());
        digest.copyTo(row);
        return ByteString.copyFrom(row.put(result.toByteArray()).flip());
    }

    static ResultRecord decode(ByteString row) {
        ByteBuffer in = row.asReadOnlyByteBuffer();
        try {
            Form form = Form.of(in.get());
            long large = in.getLong();
            ByteString digest = ByteString.copyFrom(in, Byte.toUnsignedInt(in.get()));
            return new ResultRecord(form, large, digest, parse(ByteString.copyFrom(in)));
        } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
            throw StoreException.damaged("the stored result of an idempotency key has " + row.size() + " bytes");
        }
    }

    static Result parse(ByteString result) {
        try {
            return Result.parseFrom(result);
        } catch (InvalidProtocolBufferException e) {
            throw StoreException.damaged("the result of an idempotency key cannot be read (" + e.getMessage() + ")");
        }
    }
}
