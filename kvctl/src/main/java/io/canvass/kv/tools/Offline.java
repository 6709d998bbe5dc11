package io.canvass.kv.tools;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.Callable;

import io.canvass.kv.node.config.InvalidSettingException;
import io.canvass.kv.node.maintenance.backup.InvalidSnapshotException;
import io.canvass.kv.store.model.StoreException;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.raft.storage.StorageException;

/** Error handling for commands that work on files and data directories. */
final class Offline {
    private Offline() {}

    /** @throws ToolException for failures that the operator can fix */
    static <T> T call(Callable<T> task) throws Exception {
        try {
            return task.call();
        } catch (InvalidSnapshotException e) {
            throw refused("The snapshot is invalid: " + e.what() + ". Nothing was written. Use another snapshot.");
        } catch (StorageException | StoreException | InvalidSettingException | IllegalArgumentException e) {
            throw refused(String.valueOf(e.getMessage()));
        } catch (NoSuchFileException e) {
            throw refused("There is no file " + e.getFile() + ".");
        } catch (AccessDeniedException e) {
            throw refused("Permission denied: " + e.getFile() + ".");
        } catch (IOException e) {
            throw refused(String.valueOf(e.getMessage()));
        }
    }

    static ToolException refused(String sentence) {
        return new ToolException(ExitStatus.REFUSED, sentence);
    }
}
