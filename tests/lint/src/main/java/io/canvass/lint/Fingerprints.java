package io.canvass.lint;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Sums up what the findings in a source file depend on: its text, the libraries, and the project's classes that it uses, with
 * their supertypes and packages. A class that only a comment names is left out.
 */
final class Fingerprints {
    /** A top-level class in a name, descriptor or signature, such as {@code java/util/Map}. */
    private static final Pattern CLASS_NAME = Pattern.compile("(?:[a-z][a-z0-9_]*/)+[A-Z]\\w*");

    /** The files of each top-level class, with those of its nested classes. */
    private final Map<String, List<Path>> classFiles = new HashMap<>();

    private final Map<String, Compiled> read = new HashMap<>();
    private final StringBuilder common;

    private record Compiled(String digest, Set<String> used, Set<String> inherited) {}

    /** @param settings whatever else affects all files */
    Fingerprints(String settings, String classPath) throws IOException {
        common = new StringBuilder(settings);
        for (String entry : classPath.split(":", -1)) {
            Path path = Path.of(entry);
            if (Files.isDirectory(path)) {
                index(path);
            } else {
                // A library's name has its version.
                common.append(path.getFileName());
            }
        }
    }

    String of(String sourceFile) throws IOException {
        String name = sourceFile.replaceFirst(".*/src/(main|test)/java/(.*)\\.java", "$2");
        Set<String> inputs = new TreeSet<>();
        addWithInherited(name, inputs);
        for (String used : compiled(name).used()) {
            addWithInherited(used, inputs);
        }
        StringBuilder all = new StringBuilder(common).append(digest(Files.readAllBytes(Path.of(sourceFile))));
        for (String input : inputs) {
            all.append(compiled(input).digest());
        }
        return digest(all.toString());
    }

    static String digest(String text) {
        return digest(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String digest(byte[] bytes) {
        return UUID.nameUUIDFromBytes(bytes).toString();
    }

    private void index(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            files.filter(file -> file.toString().endsWith(".class")).sorted().forEach(file ->
                    classFiles.computeIfAbsent(topLevel(folder.relativize(file).toString()), _ -> new ArrayList<>()).add(file));
        }
    }

    private static String topLevel(String name) {
        return name.replaceFirst("[$.].*", "");
    }

    private void addWithInherited(String name, Set<String> inputs) throws IOException {
        if (inputs.add(name)) {
            for (String inherited : compiled(name).inherited()) {
                addWithInherited(inherited, inputs);
            }
        }
    }

    private Compiled compiled(String name) throws IOException {
        Compiled known = read.get(name);
        if (known == null) {
            known = parse(name);
            read.put(name, known);
        }
        return known;
    }

    private Compiled parse(String name) throws IOException {
        StringBuilder digests = new StringBuilder();
        Set<String> used = new TreeSet<>();
        // A class gets @NullMarked from its package.
        Set<String> inherited = new TreeSet<>(Set.of(name.replaceFirst("[^/]+$", "package-info")));
        for (Path file : classFiles.getOrDefault(name, List.of())) {
            byte[] bytes = Files.readAllBytes(file);
            digests.append(digest(bytes));
            ClassModel model = ClassFile.of().parse(bytes);
            Stream.concat(model.superclass().stream(), model.interfaces().stream())
                    .forEach(supertype -> inherited.add(topLevel(supertype.asInternalName())));
            for (PoolEntry entry : model.constantPool()) {
                if (entry instanceof Utf8Entry text) {
                    CLASS_NAME.matcher(text.stringValue()).results().forEach(found -> used.add(found.group()));
                }
            }
        }
        return new Compiled(digests.toString(), used, inherited);
    }
}
