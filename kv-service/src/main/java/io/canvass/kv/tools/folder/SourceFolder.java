package io.canvass.kv.tools.folder;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemLoopException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.raft.core.Bytes;

/** Reads the files to push. */
final class SourceFolder extends SimpleFileVisitor<Path> {
    /** Links to folders can multiply the folders without adding a file. */
    private static final int MAX_ENTRIES = 10 * StoredFiles.MAX_FILES;

    private final Path root;
    private final String prefix;
    private final List<String> hidden;
    private final Consumer<String> notes;
    private final NavigableMap<String, Bytes> files = new TreeMap<>();
    private final Problems problems = new Problems();
    private int entries;
    private int bytes;

    private SourceFolder(Path root, String prefix, List<String> hidden, Consumer<String> notes) {
        this.root = root;
        this.prefix = prefix;
        this.hidden = hidden;
        this.notes = notes;
    }

    /**
     * Returns the content of each file by its name.
     *
     * @throws ToolException if a file cannot be read, or cannot be a key
     */
    static NavigableMap<String, Bytes> read(Path folder, String prefix, List<String> hidden, Consumer<String> notes) {
        try {
            SourceFolder source = new SourceFolder(folder.toRealPath(), prefix, hidden, notes);
            if (!Files.isDirectory(source.root)) {
                throw new IOException(folder + " is not a folder");
            }
            Files.walkFileTree(source.root, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, source);
            source.problems.requireNone("Nothing was pushed.");
            return source.files;
        } catch (IOException e) {
            throw new ToolException(ExitStatus.REFUSED, Problems.describe(e) + ". Nothing was pushed.");
        }
    }

    @Override
    public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) throws IOException {
        return folder.equals(root) || accept(folder).isPresent()
                ? FileVisitResult.CONTINUE
                : FileVisitResult.SKIP_SUBTREE;
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
        Optional<String> name = accept(file);
        if (name.isEmpty()) {
            return FileVisitResult.CONTINUE;
        }
        if (!attributes.isRegularFile()) {
            problems.add(name.get(), "it is not a regular file");
        } else if (StoredFiles.shedLockFolder(prefix + name.get()).isPresent()) {
            problems.add(name.get(), "the keys in a folder named shedlock belong to ShedLock");
        } else {
            try (InputStream in = Files.newInputStream(file)) {
                byte[] content = in.readNBytes(StoredFiles.MAX_BYTES - bytes + 1);
                bytes += content.length;
                files.put(name.get(), Bytes.wrap(content));
            }
            requireLimits();
        }
        return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
        if (file.equals(root)) {
            throw failure;
        }
        accept(file).ifPresent(name -> problems.add(failure instanceof FileSystemLoopException
                ? Printable.key(name) + ": the link leads to a folder that contains it"
                : Problems.describe(failure)));
        return FileVisitResult.CONTINUE;
    }

    /** Returns the name, unless the entry is hidden or has a problem. */
    private Optional<String> accept(Path entry) throws IOException {
        entries++;
        requireLimits();
        String shown = Printable.key(FileNames.bytes(root, entry));
        String last = String.valueOf(entry.getFileName());
        if (FileNames.isHidden(last, hidden)) {
            if (!last.startsWith(".git") && !isBookkeeping(last)) {
                notes.accept("Skipped " + shown + ", because it is hidden. --hidden includes it.");
            }
            return Optional.empty();
        }
        Optional<String> name = FileNames.of(root, entry);
        Optional<String> problem = name.isEmpty()
                ? Optional.of("the name is not UTF-8")
                : FileNames.problem(prefix, name.get());
        if (problem.isEmpty() && Files.isSymbolicLink(entry)) {
            problem = linkProblem(entry);
        }
        problem.ifPresent(text -> problems.add(shown + ": " + text));
        return problem.isEmpty() ? name : Optional.empty();
    }

    /** A link in a commit must not publish the credentials of a CI job, which may also be in {@code .git}. */
    private Optional<String> linkProblem(Path link) throws IOException {
        if (!Files.exists(link)) {
            return Optional.of("the link has no target");
        }
        Path target = link.toRealPath();
        if (!target.startsWith(root)) {
            return Optional.of("the link leads out of the folder");
        }
        for (Path part : root.relativize(target)) {
            if (FileNames.isHidden(part.toString(), hidden) && !isBookkeeping(part.toString())) {
                return Optional.of("the link leads to a hidden file");
            }
        }
        return Optional.empty();
    }

    /** The files of a Kubernetes volume are links into folders such as {@code ..data}. */
    private static boolean isBookkeeping(String part) {
        return part.startsWith("..") || part.equals(PulledFolder.STATE);
    }

    private void requireLimits() throws IOException {
        if (files.size() > StoredFiles.MAX_FILES || bytes > StoredFiles.MAX_BYTES || entries > MAX_ENTRIES) {
            throw new IOException(root + " has more than " + StoredFiles.LIMITS);
        }
    }
}
