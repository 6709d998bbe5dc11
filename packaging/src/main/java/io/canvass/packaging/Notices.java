package io.canvass.packaging;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Writes the third-party notices: each library with its licence, and the licence and notice files in its jar. Maven's
 * licence plugins list only names, and so cannot tell that a library's required text is missing.
 */
public final class Notices {
    private static final Pattern TEXT_FILE =
            Pattern.compile("(?i)(META-INF/(.*/)?)?[^/]*(licen[cs]e|notice|copying)[^/]*(?<!\\.class|\\.js|\\.ts)");
    private static final String RULE = "\n" + "=".repeat(80) + "\n";

    private final String preface;
    private final Set<String> libraries = new TreeSet<>();
    private final Map<String, Set<String>> librariesByText = new LinkedHashMap<>();
    private final List<String> problems = new ArrayList<>();

    private Notices(String preface) {
        this.preface = preface;
    }

    /** Arguments: the file with the hand-written preface, the class path, and the file to write. */
    public static void main(String[] arguments) throws IOException {
        List<Path> classPath = Arrays.stream(arguments[1].split(File.pathSeparator, -1)).map(Path::of).toList();
        Path output = Path.of(arguments[2]);
        Files.createDirectories(output.resolve("..").normalize());
        Files.writeString(output, of(Files.readString(Path.of(arguments[0])), classPath));
    }

    /**
     * @param preface must have the notice of each library whose jar lacks a required one, and name it as GROUP:ARTIFACT
     * @throws IllegalStateException with all libraries that may not be shipped
     */
    static String of(String preface, List<Path> classPath) throws IOException {
        Notices notices = new Notices(preface);
        for (Path entry : classPath) {
            if (!Files.isDirectory(entry) && !entry.toFile().getName().startsWith("canvass-")) {
                notices.add(entry);
            }
        }
        if (!notices.problems.isEmpty()) {
            throw new IllegalStateException(String.join("\n", notices.problems));
        }
        return notices.text();
    }

    private void add(Path jar) throws IOException {
        Pom pom = new Pom(Objects.requireNonNull(jar.getParent()));
        String name = pom.group() + ":" + pom.artifact();
        List<String> offered = pom.licenses();
        Optional<License> license = offered.stream().flatMap(each -> License.named(each).stream()).findFirst();
        if (license.isEmpty()) {
            problems.add(name + " has no known licence: " + offered + ". Remove the library, or extend License.java.");
            return;
        }
        libraries.add(name + ":" + pom.version() + "  " + license.get().id());
        List<String> texts = textsIn(jar);
        texts.forEach(text -> librariesByText.computeIfAbsent(text, key -> new TreeSet<>()).add(name));
        boolean inPreface = Arrays.asList(preface.split("[\\s(),]+", -1)).contains(name);
        if (texts.isEmpty() && license.get().needsOwnText() && !inPreface) {
            problems.add(name + " lacks the text of " + license.get().id() + ". Add it to packaging/notices.txt.");
        }
    }

    private static List<String> textsIn(Path jar) throws IOException {
        List<String> texts = new ArrayList<>();
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (TEXT_FILE.matcher(entry.getName()).matches()) {
                    String text = new String(zip.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8);
                    texts.add(text.replace("\r\n", "\n").strip());
                }
            }
        }
        return texts;
    }

    private String text() {
        StringBuilder all = new StringBuilder(preface);
        all.append(RULE).append("Libraries\n\n").append(String.join("\n", libraries)).append('\n');
        librariesByText.forEach((text, names) ->
                all.append(RULE).append(String.join("\n", names)).append("\n\n").append(text).append('\n'));
        return all.toString();
    }
}
