package io.canvass.kv.node.service;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.OptionalLong;

import com.google.protobuf.ByteString;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Idempotency;

/**
 * What a client sends to have a write applied at most once.
 *
 * @param key a retry with the same key returns the first result
 * @param sinceMillis a log time from before the first attempt, which sets the write's deadline; 0 asks for the log time
 */
public record Idempotent(ByteString key, OptionalLong sinceMillis) {
    /** Returns a copy of the command, with the idempotency key and a digest of the original command added. */
    static Command under(ByteString key, Command command) {
        byte[] digest = sha256().digest(command.toByteArray());
        return command.toBuilder()
                .setIdempotency(Idempotency.newBuilder().setKey(key).setDigest(ByteString.copyFrom(digest)))
                .build();
    }

    /** Derives the key for one command of a batch or import. */
    static ByteString ofPart(ByteString key, long number) {
        MessageDigest digest = sha256();
        digest.update(key.asReadOnlyByteBuffer());
        digest.update((byte) 0);
        return ByteString.copyFrom(digest.digest(Long.toString(number).getBytes(StandardCharsets.US_ASCII)));
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }
}
