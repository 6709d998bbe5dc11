package io.canvass.kv.tools.keys.folder;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

import io.canvass.kv.node.support.files.TextFile;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.ToolException;

/** Collects what is wrong with files or keys, so that one run names them together. */
final class Problems {
    private static final int MAX_LISTED = 50;

    private final List<String> lines = new ArrayList<>();
    private int count;

    void add(String name, String problem) {
        add(Printable.key(name) + ": " + problem);
    }

    void add(String line) {
        if (++count <= MAX_LISTED) {
            lines.add(Printable.text(line));
        }
    }

    /** @throws ToolException with all problems and the conclusion, if there is a problem */
    void requireNone(String conclusion) {
        if (count > 0) {
            String more = count > MAX_LISTED ? "... and " + (count - MAX_LISTED) + " more\n" : "";
            throw new ToolException(ExitStatus.REFUSED, String.join("\n", lines) + "\n" + more + conclusion);
        }
    }

    static String list(Collection<String> names, int limit) {
        return names.stream().limit(limit).map(Printable::key).collect(Collectors.joining(", "))
                + (names.size() > limit ? " and " + (names.size() - limit) + " more" : "");
    }

    static void requireUsage(boolean condition, String message) {
        if (!condition) {
            throw new ToolException(ExitStatus.USAGE, message);
        }
    }

    /** Names the file, which the reason alone may lack. */
    static String describe(IOException failure) {
        if (failure instanceof FileSystemException file && file.getReason() == null) {
            String reason = TextFile.reason(file);
            boolean onlyNames = reason.equals(file.getMessage());
            return Printable.text(file.getFile() + ": " + (onlyNames ? file.getClass().getSimpleName() : reason));
        }
        return Printable.text(TextFile.reason(failure));
    }
}
