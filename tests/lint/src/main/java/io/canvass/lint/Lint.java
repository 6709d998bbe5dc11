package io.canvass.lint;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * Checks the Java files that standard input names, against the classes of the last build. All modules share this JVM: with a
 * compiler process for each, loading and warming up Error Prone takes as long as the checks.
 */
public final class Lint {
    /** Each module's build writes this file. It has two lines: the Java release, and the class path of the tests. */
    static final String BUILD_FACTS = "target/class-path.txt";

    private static final List<String> OPTIONS = List.of(
            "-Xmaxwarns", "500", "-encoding", "UTF-8", "-proc:none",
            // The build accepts deprecated calls, and reports the other three.
            "-Xlint:deprecation,removal,-classfile,-options,-path",
            "-XDcompilePolicy=simple", "-XDaddTypeAnnotationsToSymbol=true",
            // Stops before it writes any class.
            "--should-stop=ifError=FLOW", "--should-stop=ifNoError=FLOW",
            // The compiler looks for plugins on this path, but takes the classes that this JVM has already loaded.
            "-processorpath", System.getProperty("java.class.path"),
            "-Xplugin:ErrorProne -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true"
                    + " -Xep:MissingSummary:OFF -Xep:StatementSwitchToExpressionSwitch:OFF");

    /** The checks themselves. Folders are left out, so that all checkouts share their results. */
    private static final String CHECKS = Runtime.version() + String.join(":", OPTIONS).replaceAll("[^:]*/", "");

    private final Path cache;
    private final PrintWriter findings;
    private int unchanged;

    /** @param cache a folder for the {@link Fingerprints fingerprint} with which each file was last accepted */
    Lint(Path cache, PrintWriter findings) throws IOException {
        this.cache = Files.createDirectories(cache);
        this.findings = findings;
    }

    /** @param args the folder of the cache */
    public static void main(String[] args) throws IOException {
        List<String> files = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).lines().toList();
        Lint lint = new Lint(Path.of(args[0]), new PrintWriter(System.err, true, StandardCharsets.UTF_8));
        if (!lint.accepts(files)) {
            System.exit(1);
        }
        System.out.printf("Error Prone and NullAway accept %d files. %d of them needed no new check.%n", files.size(), lint.unchanged());
    }

    /** The number of files that were accepted because of an earlier run. */
    int unchanged() {
        return unchanged;
    }

    boolean accepts(List<String> files) throws IOException {
        Map<String, List<String>> bySourceFolder = files.stream()
                .collect(Collectors.groupingBy(file -> file.replaceFirst("(/src/(main|test))/java/.*", "$1"), TreeMap::new,
                        Collectors.toList()));
        boolean accepted = true;
        for (Map.Entry<String, List<String>> folder : bySourceFolder.entrySet()) {
            Path facts = Path.of(folder.getKey(), "../..", BUILD_FACTS).normalize();
            if (Files.isRegularFile(facts)) {
                accepted &= acceptsFolder(folder.getValue(), Files.readAllLines(facts));
            } else {
                findings.println(folder.getKey() + " is not in a module that was built: there is no " + facts);
                accepted = false;
            }
        }
        return accepted;
    }

    private boolean acceptsFolder(List<String> files, List<String> facts) throws IOException {
        String release = facts.getFirst();
        String classPath = withFoldersForOurJars(facts.getLast());
        Fingerprints fingerprints = new Fingerprints(CHECKS + release, classPath);
        Map<String, String> changed = new TreeMap<>();
        for (String file : files) {
            String fingerprint = fingerprints.of(file);
            if (!Files.exists(entry(file)) || !Files.readString(entry(file)).equals(fingerprint)) {
                changed.put(file, fingerprint);
            }
        }
        unchanged += files.size() - changed.size();
        if (!changed.isEmpty() && !compiles(changed.keySet(), release, classPath)) {
            return false;
        }
        for (Map.Entry<String, String> accepted : changed.entrySet()) {
            Files.writeString(entry(accepted.getKey()), accepted.getValue());
        }
        return true;
    }

    private Path entry(String file) {
        return cache.resolve(Fingerprints.digest(file));
    }

    /** With {@code -Werror}, Error Prone would skip all files after the first warning. */
    private boolean compiles(Set<String> files, String release, String classPath) throws IOException {
        List<String> options = new ArrayList<>(OPTIONS);
        options.addAll(List.of("--release", release, "-classpath", classPath));
        JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
        DiagnosticCollector<JavaFileObject> found = new DiagnosticCollector<>();
        try (StandardJavaFileManager sources = javac.getStandardFileManager(found, null, StandardCharsets.UTF_8)) {
            boolean compiled = javac
                    .getTask(findings, sources, found, options, null, sources.getJavaFileObjectsFromStrings(files))
                    .call();
            found.getDiagnostics().forEach(findings::println);
            return compiled && found.getDiagnostics().stream().allMatch(one -> one.getKind() == Diagnostic.Kind.NOTE);
        }
    }

    /** A build that runs beside this check may be writing the jars again. */
    private static String withFoldersForOurJars(String classPath) {
        return classPath.replaceAll("/target/(for-tests/)?canvass-[^/:]+-tests\\.jar", "/target/test-classes")
                .replaceAll("/target/(for-tests/)?canvass-[^/:]+\\.jar", "/target/classes");
    }
}
