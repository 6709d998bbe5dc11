package io.canvass.kv.e2e.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

import static io.canvass.kv.e2e.harness.Namespaces.shell;

/** The disk of a {@link NamespacedNode}, behind the libraries of {@link FaultySync} and {@link HangingReads}. */
public final class FaultyDisk {
    private final Path folder;
    private final Map<String, String> environment;
    private String syncFault = "";

    FaultyDisk(NamespacedNode node) {
        folder = node.folder();
        environment = new HashMap<>(new FaultySync().prepare(node.id(), folder.toAbsolutePath()));
        new HangingReads().prepare(node.id(), folder.toAbsolutePath())
                .forEach((name, value) -> environment.merge(name, value, (one, other) -> one + ":" + other));
    }

    Map<String, String> environment() {
        return Map.copyOf(environment);
    }

    /** Each sync takes this much longer. Hanging syncs continue. */
    public void delaySyncs(Duration delay) {
        setSyncFault("delay " + delay.toMillis());
    }

    public void hangSyncs() {
        setSyncFault("hang");
    }

    /** Whether a sync has met the current delay or hang. */
    public boolean hasAffectedASync() {
        return Files.exists(folder.resolve("fault." + syncFault));
    }

    public void hangReads() {
        shell("touch " + folder.resolve("hangs"));
    }

    void continueReads() {
        shell("rm -f " + folder.resolve("hangs"));
    }

    private void setSyncFault(String fault) {
        syncFault = fault;
        try {
            Files.deleteIfExists(folder.resolve("fault." + fault));
            Files.move(Files.writeString(folder.resolve("fault.tmp"), fault), folder.resolve("fault"), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
