package io.canvass.kv.node.cluster.membership;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.canvass.kv.node.config.InvalidSettingException;
import io.canvass.kv.node.support.disk.DurableFile;

/** A marker file that records that this directory's replica was removed from its cluster. */
final class RemovedMarker {
    private final Path file;

    RemovedMarker(Path file) {
        this.file = file;
    }

    /** Durably writes the marker, unless it exists. */
    void write(Removal removal) throws IOException {
        if (Files.exists(file)) {
            return;
        }
        String text = "at=" + removal.at() + "\nepoch=" + removal.epoch() + "\nindex=" + removal.index() + "\n";
        DurableFile.write(file, text);
    }

    /** @throws InvalidSettingException if the marker exists, whatever it contains */
    void requireMissing(String nodeId, Path dataDirectory) {
        if (Files.exists(file)) {
            throw new InvalidSettingException(
                    "kv.data-dir", dataDirectory.toString(),
                    "a marker file in that directory says that " + nodeId + " was removed from its cluster (" + content() + ")",
                    "run `kvctl member rejoin --wipe` to empty the directory, so that this node can join again;"
                            + " or use another directory");
        }
    }

    private String content() {
        try {
            return String.join(", ", Files.readAllLines(file));
        } catch (IOException e) {
            return file + " cannot be read: " + e.getMessage();
        }
    }
}
