package io.canvass.kv.tools.keys.folder;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.canvass.client.CanvassClient;
import io.canvass.raft.core.Bytes;

/** Reaches into this package, for the tests that need the whole service. */
public final class FolderInternals {
    public static final int CONFLICT = PushPlan.CONFLICT;
    public static final int DIFFERS = PushCommand.DIFFERS;
    public static final int COMMAND_FAILED = PullCommand.COMMAND_FAILED;
    public static final int MAX_FILES = StoredFiles.MAX_FILES;
    public static final int MAX_BYTES = StoredFiles.MAX_BYTES;

    private FolderInternals() {}

    /** See {@link PrefixFollower.Pull}. */
    public interface Pull {
        long run(CanvassClient client) throws InterruptedException;
    }

    /** @param incomplete whose reports were left out */
    public record Reported(int instances, List<String> incomplete) {}

    public static Path resolve(Path folder, String name) {
        return FileNames.resolve(folder, name);
    }

    public static String nameOf(Path folder, Path file) {
        return FileNames.of(folder, file).orElseThrow();
    }

    public static boolean isHidden(String name) {
        return FileNames.isHidden(name, List.of());
    }

    public static String hash(Bytes content) {
        return KeptFiles.hash(content);
    }

    /** The listing that a push keeps of these files. */
    public static Bytes listing(Map<Bytes, Bytes> files) {
        return KeptFiles.Listing.of(files, Map.of()).encoded();
    }

    public static Reported readReports(CanvassClient client, String folder) {
        Reports reports = new Reports(client, folder);
        return new Reported(reports.instances().size(), reports.incomplete());
    }

    public static void follow(String prefix, Pull pull, Supplier<CanvassClient> clients, BooleanSupplier renewable)
            throws InterruptedException {
        new PrefixFollower(prefix, pull::run, _ -> {}).follow(clients, renewable);
    }
}
