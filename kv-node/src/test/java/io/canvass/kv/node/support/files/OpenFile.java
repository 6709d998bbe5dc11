package io.canvass.kv.node.support.files;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Damages a temporary file that this process has open, even if it is unlinked. It needs Linux. */
public final class OpenFile {
    private OpenFile() {}

    /** @param name a part of the path that the file had */
    public static void flipBit(String name, long position) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(linkTo(name).toFile(), "rw")) {
            file.seek(position);
            int old = file.readByte();
            file.seek(position);
            file.write(old ^ 1);
        }
    }

    private static Path linkTo(String name) throws IOException {
        try (Stream<Path> links = Files.list(Path.of("/proc/self/fd"))) {
            for (Path link : links.toList()) {
                try {
                    if (Files.readSymbolicLink(link).toString().contains(name)) {
                        return link;
                    }
                } catch (NoSuchFileException _) {
                    // Another thread has closed its file.
                }
            }
        }
        throw new AssertionError("No file with the name " + name + " is open");
    }
}
