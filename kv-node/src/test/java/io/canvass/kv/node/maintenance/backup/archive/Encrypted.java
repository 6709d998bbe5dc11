package io.canvass.kv.node.maintenance.backup.archive;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/** Encrypts a snapshot as a scheduled backup does, for the tests of other packages. */
public final class Encrypted {
    private Encrypted() {}

    public static byte[] of(byte[] snapshot, Age.Key key) throws IOException {
        ByteArrayOutputStream encrypted = new ByteArrayOutputStream();
        try (OutputStream out = Age.encrypt(encrypted, List.of(key.recipient()))) {
            out.write(snapshot);
        }
        return encrypted.toByteArray();
    }
}
