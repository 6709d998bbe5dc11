package io.canvass.kv.tools.auth.declared;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.canvass.kv.tools.cli.ClusterClient;

/**
 * Says where a file is, in words that no other file has: its Git repository and its path there, or else its host and
 * path. The first is the same in every checkout. Git itself is not run, because a pipeline's image often lacks it.
 */
final class FileLocation {
    private static final Pattern ORIGIN = Pattern.compile("(?m)^\\s*\\[remote \"origin\"][^\\[]*?^\\s*url\\s*=(.+)$");
    private static final Path LINUX_HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    private FileLocation() {}

    /** Visible ASCII that ends in a slash and the file's name. A pipe has no location, and gets a new one each time. */
    static String of(Path file) {
        String location;
        try {
            location = Files.isRegularFile(file) ? ofFile(file.toRealPath()) : unique(file);
        } catch (IOException _) {
            location = unique(file);
        }
        return ClusterClient.segment(location.replace('\\', '/')).replace("%2F", "/").replace("%3A", ":");
    }

    private static String unique(Path file) {
        return UUID.randomUUID() + "/" + file.getFileName();
    }

    private static String ofFile(Path file) throws IOException {
        Path top = file.getParent();
        while (top != null && !Files.exists(top.resolve(".git"))) {
            top = top.getParent();
        }
        Optional<String> origin = top == null ? Optional.empty() : origin(top.resolve(".git"));
        if (top != null && origin.isPresent()) {
            return origin.get() + "/" + top.relativize(file);
        }
        String host = Files.exists(LINUX_HOST_NAME)
                ? Files.readString(LINUX_HOST_NAME).strip()
                : InetAddress.getLocalHost().getHostName();
        return host + ":" + file;
    }

    /** The same for SSH and HTTPS, and without the password that a pipeline's URL often has. */
    private static Optional<String> origin(Path git) throws IOException {
        // A submodule or a linked worktree has a file that points to the folder.
        Path folder = Files.isRegularFile(git)
                ? git.resolveSibling(Files.readString(git).replaceFirst("^gitdir:", "").strip())
                : git;
        Path common = folder.resolve("commondir");
        Path config = folder.resolve(Files.exists(common) ? Files.readString(common).strip() : "").resolve("config");
        Matcher url = ORIGIN.matcher(Files.isReadable(config) ? Files.readString(config) : "");
        return url.find()
                ? Optional.of(url.group(1).strip()
                        .replace("\"", "")
                        .replaceFirst("^\\w+://(?:.*@)?([^/:]*)(?::\\d+)?", "$1")
                        .replaceFirst("^(?:[^/]*@)?([^/:]+):/?", "$1/")
                        .replaceFirst("(\\.git)?/?(\\?.*)?$", ""))
                : Optional.empty();
    }
}
