package io.canvass.kv.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

import io.canvass.kv.store.model.DamagedStateException;
import io.canvass.kv.store.model.StoreException;
import io.canvass.raft.storage.Directories;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records that the state is corrupt, both in memory and in the file {@value #FILE} so that it survives a restart. Only
 * the first finding is kept. Thread-safe.
 */
final class DamageMark {
    static final String FILE = "DAMAGED";

    /**
     * A node of protocol 4 writes this text when it fails on a transaction that replaces the last key of an anonymous
     * lease. The state is intact in that case, and this release can apply the entry.
     */
    private static final String FAILED_ENTRY = "something is attached to a lease that does not exist";

    private static final Logger LOG = LoggerFactory.getLogger(DamageMark.class);

    private final Path file;
    private final AtomicReference<Optional<String>> finding = new AtomicReference<>(Optional.empty());
    private volatile Consumer<String> listener = why -> {};

    DamageMark(Path root) {
        file = root.resolve(FILE);
    }

    /** @throws DamagedStateException if an earlier run marked the state as corrupt */
    void requireAbsent() {
        try {
            String found = Files.readString(file, StandardCharsets.UTF_8).strip();
            if (found.contains(FAILED_ENTRY)) {
                remove(found);
                return;
            }
            throw new DamagedStateException("The state store in " + file.getParent() + " was taken out of service: " + found
                    + " Nothing was changed." + StoreException.REMEDY);
        } catch (NoSuchFileException _) {
            // The normal case: there is no mark.
        } catch (IOException e) {
            throw new StoreException("The file " + file + " cannot be read: " + e, e);
        }
    }

    private void remove(String found) throws IOException {
        Files.delete(file);
        Directories.syncParentOf(file);
        LOG.warn("Removed the damage marker file {}: an earlier release could not apply a log entry, and the state is intact."
                + " The file said: {}", file, found);
    }

    Optional<String> finding() {
        return finding.get();
    }

    /** @throws DamagedStateException if damage was found */
    void requireNone() {
        Optional<String> found = finding.get();
        if (found.isPresent()) {
            throw new DamagedStateException(found.get());
        }
    }

    /** Sets the listener, which runs on the thread that finds damage, or now if damage is known. It must not throw. */
    void listen(Consumer<String> told) {
        listener = told;
        finding.get().ifPresent(told);
    }

    /** @param what a sentence for the operator */
    void found(String what) {
        if (!finding.compareAndSet(Optional.empty(), Optional.of(what))) {
            return;
        }
        LOG.error("The state is out of service: {}", what);
        write(what);
        listener.accept(what);
    }

    private void write(String what) {
        ByteBuffer text = StandardCharsets.UTF_8.encode(what + '\n');
        try (FileChannel channel = FileChannel.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            while (text.hasRemaining()) {
                channel.write(text);
            }
            channel.force(true);
            Directories.syncParentOf(file);
        } catch (IOException e) {
            LOG.warn("Could not write the damage marker file {}. After a restart the node must detect the damage again", file, e);
        }
    }
}
