package io.canvass.kv.docs;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Checks the relative links and anchors of all Markdown files, and those that source files cite. */
class LinksTest {
    private static final Pattern FENCED = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern CODE = Pattern.compile("`[^`\n]*`");
    private static final Pattern LINK = Pattern.compile("]\\((?![a-z]+:)([^)\\s]+)[^)]*\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");
    private static final Pattern URL = Pattern.compile("https?://\\S+");
    /** Matches a Markdown file's path and anchor. The capturing group excludes a leading shell variable or "../". */
    private static final Pattern CITATION =
            Pattern.compile("(?<![\\w.$-])(?:\\$\\w+/|(?:\\.\\.?/)+)?(\\w[\\w./-]*\\.md\\b(?:#[\\w-]+)?)");
    /** Text files, including scripts without an extension. */
    private static final Pattern SOURCE =
            Pattern.compile("[a-z-]+|Dockerfile|.+\\.(java|m?js|html|proto|xml|ya?ml|json|properties|tpl|txt|sh|py|c"
                    + "|tla|cfg|fault|flags|options|service)");
    private static final Set<String> HIDDEN_SOURCES = Set.of(".ci", ".github");
    private static final Set<String> BUILD_OUTPUT = Set.of("target", "node_modules");

    @Test
    void everyRelativeLinkHasATarget() throws IOException {
        List<Path> pages = pagesAmong(filesIn(Path.of("..")));
        assertThat(pages).contains(Path.of("../README.md"), Path.of("../docs/design/elections.md"));

        List<String> broken = new ArrayList<>();
        for (Path page : pages) {
            brokenLinks(page).forEach(link -> broken.add(page + ": " + link));
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void missingFilesAndAnchorsAreReported(@TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve("other.md"), "# The admin's `TOKEN_FILE`\n## Twice\n## Twice\n```\n# comment\n```\n");
        Path page = Files.writeString(folder.resolve("page.md"), """
                # Top
                [a](#top) [b](other.md#the-admins-token_file) [c](other.md#twice-1) [d](https://example.net) `[e](code)`
                [f](missing.md) [g](#bottom) [`h`](other.md#comment)
                """);

        assertThat(brokenLinks(page)).containsExactly("missing.md", "#bottom", "other.md#comment");
    }

    @Test
    void everyDocumentCitedInASourceFileExists() throws IOException {
        List<Path> files = filesIn(Path.of(".."));
        assertThat(files).contains(Path.of("../pom.xml"), Path.of("../bin/kvctl"), Path.of("../.ci/run"));
        // This class names missing documents on purpose.
        files.removeIf(file -> file.endsWith("LinksTest.java"));

        // The benchmark writes this file; it does not cite it.
        assertThat(missingDocuments(files)).filteredOn(found -> !found.endsWith("Comparison.java: report.md")).isEmpty();
    }

    @Test
    void citationsOfMissingDocumentsAreReported(@TempDir Path folder) throws IOException {
        Files.writeString(Files.createDirectory(folder.resolve("docs")).resolve("page.md"), "# Top");
        Path java = Files.writeString(folder.resolve("A.java"), """
                // See docs/page.md, ../docs/page.md#top, page.md and https://example.net/public.md.
                // (NOT-HERE.md, section 2), other/page.md, docs/page.md#bottom.
                """);
        Path script = Files.writeString(folder.resolve("script"), "cat $ROOT/docs/page.md $ROOT/age.md");

        assertThat(missingDocuments(filesIn(folder)))
                .containsExactlyInAnyOrder(java + ": NOT-HERE.md", java + ": other/page.md",
                        java + ": docs/page.md#bottom", script + ": age.md");
    }

    /** Skips build output and hidden working folders, whose files may change while the test runs. */
    private static List<Path> filesIn(Path folder) throws IOException {
        List<Path> files = new ArrayList<>();
        try (Stream<Path> entries = Files.list(folder)) {
            for (Path entry : entries.toList()) {
                String name = String.valueOf(entry.getFileName());
                boolean skipped = BUILD_OUTPUT.contains(name) || (name.startsWith(".") && !HIDDEN_SOURCES.contains(name));
                if (Files.isRegularFile(entry)) {
                    files.add(entry);
                } else if (Files.isDirectory(entry) && !skipped) {
                    files.addAll(filesIn(entry));
                }
            }
        }
        return files;
    }

    private static List<Path> pagesAmong(List<Path> files) {
        return files.stream().filter(file -> file.toString().endsWith(".md")).toList();
    }

    /** A citation is valid if the path of some page ends with it, and that page has its anchor. */
    private static Set<String> missingDocuments(List<Path> files) throws IOException {
        List<Path> pages = pagesAmong(files);
        Set<String> missing = new TreeSet<>();
        for (Path file : files) {
            if (SOURCE.matcher(String.valueOf(file.getFileName())).matches()) {
                // ISO 8859-1 accepts any bytes, in case a file without an extension is binary.
                List<String> citations = Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
                        .filter(line -> line.contains(".md"))
                        .flatMap(line -> matches(CITATION, URL.matcher(line).replaceAll("")).stream())
                        .toList();
                for (String cited : citations) {
                    if (!exists(cited, pages)) {
                        missing.add(file + ": " + cited);
                    }
                }
            }
        }
        return missing;
    }

    private static boolean exists(String citation, List<Path> pages) throws IOException {
        String[] parts = citation.split("#", 2);
        for (Path page : pages) {
            if (page.endsWith(parts[0]) && (parts.length == 1 || anchors(page).contains(parts[1]))) {
                return true;
            }
        }
        return false;
    }

    private static List<String> brokenLinks(Path page) throws IOException {
        List<String> broken = new ArrayList<>();
        for (String link : matches(LINK, CODE.matcher(prose(page)).replaceAll(""))) {
            String[] parts = link.split("#", 2);
            Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
            boolean hasAnchor = parts.length == 2 && target.toString().endsWith(".md");
            if (!Files.exists(target) || (hasAnchor && !anchors(target).contains(parts[1]))) {
                broken.add(link);
            }
        }
        return broken;
    }

    /** The anchors that GitHub derives from the headings. */
    private static Set<String> anchors(Path page) throws IOException {
        Set<String> anchors = new HashSet<>();
        for (String heading : matches(HEADING, prose(page))) {
            String name = heading.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N}_ -]", "").replace(' ', '-');
            String anchor = name;
            for (int repeat = 1; !anchors.add(anchor); repeat++) {
                anchor = name + "-" + repeat;
            }
        }
        return anchors;
    }

    private static String prose(Path page) throws IOException {
        return FENCED.matcher(Files.readString(page)).replaceAll("");
    }

    private static List<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(found -> found.group(1)).toList();
    }
}
