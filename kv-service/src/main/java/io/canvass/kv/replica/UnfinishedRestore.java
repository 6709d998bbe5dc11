package io.canvass.kv.replica;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

import io.canvass.kv.config.DataPaths;
import io.canvass.kv.config.InvalidSettingException;

/** Refuses to start after a partial restore. The directory would look empty, and the node would form a new cluster. */
final class UnfinishedRestore {
    private UnfinishedRestore() {}

    /** @throws InvalidSettingException if a restore into this directory was interrupted or is in progress */
    static void refuse(String dataDir) {
        if (Files.exists(DataPaths.restoring(Path.of(dataDir)), LinkOption.NOFOLLOW_LINKS)) {
            throw new InvalidSettingException(
                    "kv.data-dir",
                    dataDir,
                    "a restore into it was not finished",
                    "empty the directory and restore the snapshot again");
        }
    }
}
