package io.canvass.kv.node.support.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Hides a node's data from other users, also in a directory that an operator or an earlier release created. */
public final class DataPermissions {
    /** The subdirectories that hold keys and values. */
    private static final Pattern DATA = Pattern.compile("raft|state([.-].+)?|snapshots|restoring|replacement|before-restore-\\d+");
    private static final Pattern MARKERS = Pattern.compile("[A-Z-]+(\\.writing)?|issuers|lost\\+found");
    private static final String MODE = "unix:mode";
    private static final int ALL = 07777;
    private static final int STICKY = 01000;
    private static final int GROUP = 070;
    private static final int GROUP_WRITE = 020;
    private static final int OTHERS = 07;

    private DataPermissions() {}

    /**
     * Restricts the subdirectories with data, and the directory itself unless it also serves another purpose. Either is enough.
     * A volume's root often belongs to another user, so a refusal is no error.
     *
     * @return whether the data is now hidden from other users
     */
    public static boolean restrict(Path dataDir) {
        if (!dataDir.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            return true;
        }
        try (Stream<Path> entries = Files.list(dataDir)) {
            boolean dedicated = (mode(dataDir) & STICKY) == 0;
            boolean partsHidden = true;
            for (Path entry : entries.toList()) {
                String name = entry.getFileName().toString();
                if (holdsData(entry)) {
                    partsHidden &= hide(entry);
                } else {
                    dedicated &= MARKERS.matcher(name).matches();
                }
            }
            return (dedicated && hide(dataDir)) || partsHidden || (mode(dataDir) & OTHERS) == 0;
        } catch (IOException _) {
            return false;
        }
    }

    /** Whether this entry of a data directory is one of the subdirectories with keys and values. */
    public static boolean holdsData(Path entry) {
        return DATA.matcher(entry.getFileName().toString()).matches() && Files.isDirectory(entry);
    }

    /**
     * A group that may write was given the volume on purpose, by Kubernetes's fsGroup or for OpenShift's arbitrary users. It keeps
     * its rights and the setgid bit, without which Kubernetes would change every file at each start.
     */
    private static boolean hide(Path directory) {
        try {
            int mode = mode(directory);
            if ((mode & OTHERS) != 0) {
                Files.setAttribute(directory, MODE, mode & ~((mode & GROUP_WRITE) == 0 ? GROUP | OTHERS : OTHERS));
            }
            return (mode(directory) & OTHERS) == 0;
        } catch (IOException _) {
            return false;
        }
    }

    private static int mode(Path path) throws IOException {
        return (int) Files.getAttribute(path, MODE) & ALL;
    }
}
