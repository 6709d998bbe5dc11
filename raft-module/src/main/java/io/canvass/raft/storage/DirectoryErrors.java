package io.canvass.raft.storage;

import java.io.IOException;
import java.nio.file.Path;

import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Builds the errors for a refused directory: its path, what was found, what was expected and what to do. */
final class DirectoryErrors {
    private DirectoryErrors() {}

    static StorageException of(Path directory, String found, String expected, String whatToDo) {
        return new StorageException(message(directory, found, expected, whatToDo));
    }

    static StorageException damaged(Path directory, String found, String expected, String whatToDo) {
        return new DamagedLogException(message(directory, found, expected, whatToDo));
    }

    private static String message(Path directory, String found, String expected, String whatToDo) {
        return "The Raft directory " + directory + " was not opened. Found: " + found + ". Expected: " + expected + ". " + whatToDo;
    }

    static StorageException of(Path directory, String found, String expected, String whatToDo, Throwable cause) {
        StorageException refusal = of(directory, found, expected, whatToDo);
        refusal.initCause(cause);
        return refusal;
    }

    static StorageException unreadable(Path directory, UnreadableException e) {
        String message = message(directory, e.what(), "the complete log, epoch and vote that this node has promised to keep",
                e.whatToDo());
        return e.isDamage() ? new DamagedLogException(message, e) : new StorageException(message, e);
    }

    static StorageException inaccessible(Path directory, IOException e) {
        return of(directory, "a file system error (" + e + ")", "files that this process can read and write",
                "Check the disk, and the owner and permissions of the files. Then try again.", e);
    }

    static StorageException unopenable(Path directory, RocksDBException e) {
        Status.Code code = codeOf(e);
        if (code == Status.Code.Corruption || RocksFiles.isMissingFile(e)) {
            return unreadable(directory, caused(UnreadableException.damaged("damage (" + e.getMessage() + ")"), e));
        }
        return of(directory, "a file system or RocksDB error (" + e.getMessage() + ")",
                "a database that opens",
                "Check the disk, free space, inodes (df -i), permissions and the limit of open files, then start this"
                        + " node again.", e);
    }

    private static UnreadableException caused(UnreadableException unreadable, Throwable cause) {
        unreadable.initCause(cause);
        return unreadable;
    }

    static Status.Code codeOf(RocksDBException e) {
        Status status = e.getStatus();
        return status == null ? Status.Code.Undefined : status.getCode();
    }
}
