package io.canvass.kv.tools.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.canvass.kv.node.security.Tokens;
import io.canvass.kv.node.support.files.PrivateFiles;
import io.canvass.kv.node.support.files.TextFile;
import io.canvass.raft.core.Bytes;

/**
 * A user's saved contexts: one file each, and the file {@code current}, which refers to one. A reference is the name of a saved
 * context, or else the path of a context's file or folder. Every method throws {@link ToolException} if it fails.
 */
public final class Contexts {
    private static final String NAME = "[A-Za-z0-9][A-Za-z0-9._-]{0,63}";
    private static final String SUFFIX = ".yaml";

    private final Path saved;
    private final Path current;
    private final String ofEnvironment;

    private Contexts(Path home, String ofEnvironment) {
        this.ofEnvironment = ofEnvironment;
        saved = home.resolve("contexts");
        current = home.resolve("current");
    }

    public static Contexts ofUser() {
        return of(System.getenv());
    }

    static Contexts of(Map<String, String> environment) {
        Path home = folder(environment, "KVCTL_HOME")
                .or(() -> folder(environment, "XDG_CONFIG_HOME").map(config -> config.resolve("kvctl")))
                .orElseGet(() -> folder(environment, "HOME").orElseGet(() -> Path.of(System.getProperty("user.home"))).resolve(".config/kvctl"));
        return new Contexts(home, environment.getOrDefault("KVCTL_CONTEXT", ""));
    }

    private static Optional<Path> folder(Map<String, String> environment, String variable) {
        return Optional.ofNullable(environment.get(variable)).filter(value -> !value.isEmpty()).map(Path::of);
    }

    /** The reference to the current context. */
    public Optional<String> current() {
        try {
            return Files.exists(current) ? Optional.of(TextFile.read(current)).filter(text -> !text.isEmpty()) : Optional.empty();
        } catch (IOException e) {
            throw failure(current, e);
        }
    }

    /** Like {@link #current}, unless {@code KVCTL_CONTEXT} overrides it. */
    public Optional<String> inUse() {
        return ofEnvironment.isBlank() ? current() : Optional.of(ofEnvironment);
    }

    public Context read(String reference) {
        return Context.read(find(reference));
    }

    private Path find(String reference) {
        if (isSaved(reference)) {
            return file(reference);
        }
        Path path = Path.of(reference);
        if (reference.isEmpty() || Files.notExists(path)) {
            throw unknown(reference);
        }
        return Files.isDirectory(path) ? path.resolve(Context.FILE) : path;
    }

    /**
     * The file of a context's {@link Login}, which may not exist. It is in the user's own folder, because a context can
     * be shared. Its name depends on the context's nodes, so that an edit cannot send the token to others.
     */
    public Path login(String reference) {
        Path file = find(reference);
        try {
            Bytes hash = Tokens.sha256(file.toRealPath() + "\n" + Context.read(file).urls());
            return saved.resolveSibling("logins").resolve(HexFormat.of().formatHex(hash.array()));
        } catch (IOException e) {
            throw failure(file, e);
        }
    }

    /** Returns whether the context had a login. */
    public boolean logOut(String reference) {
        Path login = login(reference);
        boolean existed = Files.exists(login);
        delete(login);
        return existed;
    }

    /** Makes a valid context the current one. */
    public void use(String reference) {
        read(reference);
        try {
            write(current, (isSaved(reference) ? reference : Path.of(reference).toRealPath().toString()) + "\n");
        } catch (IOException e) {
            throw failure(Path.of(reference), e);
        }
    }

    /** Afterwards, there is no current context. */
    public void unset() {
        delete(current);
    }

    /** Creates or replaces a context. */
    public void save(String name, Context context) {
        if (!name.matches(NAME)) {
            throw new ToolException(ExitStatus.USAGE, "A context's name has 1 to 64 letters, digits, '.', '_' or '-', and begins with a"
                    + " letter or digit.");
        }
        write(file(name), context.in(Path.of("").toAbsolutePath()).text());
    }

    /** Keeps the files that the context names. */
    public void delete(String name) {
        if (!isSaved(name)) {
            throw unknown(name);
        }
        if (current().equals(Optional.of(name))) {
            unset();
        }
        try {
            var _ = logOut(name);
        } catch (ToolException _) {
            // An invalid context can be deleted too.
        }
        delete(file(name));
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw failure(file, e);
        }
    }

    /** The sorted names of the saved contexts. */
    public List<String> names() {
        if (Files.notExists(saved)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(saved)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(file -> file.endsWith(SUFFIX))
                    .map(file -> file.substring(0, file.length() - SUFFIX.length()))
                    .filter(this::isSaved)
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw failure(saved, e);
        }
    }

    private boolean isSaved(String reference) {
        return reference.matches(NAME) && Files.exists(file(reference));
    }

    private Path file(String name) {
        return saved.resolve(name + SUFFIX);
    }

    private void write(Path file, String text) {
        try {
            PrivateFiles.createDirectories(saved);
            PrivateFiles.replace(file, text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw failure(file, e);
        }
    }

    private static ToolException unknown(String reference) {
        return new ToolException(ExitStatus.USAGE, "There is no context '" + reference + "'. See 'kvctl context list'.");
    }

    private static ToolException failure(Path file, IOException cause) {
        return new ToolException(ExitStatus.REFUSED, "Cannot use " + file + ": " + TextFile.reason(cause) + ".");
    }
}
