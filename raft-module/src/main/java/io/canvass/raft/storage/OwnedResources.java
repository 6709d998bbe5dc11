package io.canvass.raft.storage;

import java.util.ArrayDeque;
import java.util.Deque;

/** Closes resources in reverse order, because RocksDB's native objects must not outlive their dependencies. */
final class OwnedResources implements AutoCloseable {
    private final Deque<AutoCloseable> newestFirst = new ArrayDeque<>();

    <T extends AutoCloseable> T own(T resource) {
        newestFirst.push(resource);
        return resource;
    }

    /** Closes all resources, even if some fail. A second call does nothing. */
    @Override
    public void close() {
        StorageException failure = null;
        while (!newestFirst.isEmpty()) {
            try {
                newestFirst.pop().close();
            } catch (Exception e) {
                if (failure == null) {
                    failure = new StorageException("The Raft store was not closed cleanly (" + e.getMessage() + "). No"
                            + " acknowledged write was lost.", e);
                } else {
                    failure.addSuppressed(e);
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
