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
import java.util.TreeMap;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;

/**
 * Checks the Java files that standard input names, against the classes of the last build. All modules share this JVM: with a
 * compiler process for each, loading and warming up Error Prone takes as long as the checks.
 */
public final class Lint {
    /** Each module's build writes this file. It has two lines: the Java release, and the class path of the tests. */
    static final String BUILD_FACTS = "target/class-path.txt";

    private static final List<String> OPTIONS = List.of(
            "-Werror", "-Xmaxwarns", "500", "-encoding", "UTF-8", "-proc:none",
            // The build reports these.
            "-Xlint:-classfile,-options,-path",
            "-XDcompilePolicy=simple", "-XDaddTypeAnnotationsToSymbol=true",
            // Stops before it writes any class.
            "--should-stop=ifError=FLOW", "--should-stop=ifNoError=FLOW",
            // The compiler looks for plugins on this path, but takes the classes that this JVM has already loaded.
            "-processorpath", System.getProperty("java.class.path"),
            "-Xplugin:ErrorProne -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true"
                    + " -Xep:MissingSummary:OFF -Xep:StatementSwitchToExpressionSwitch:OFF");

    private Lint() {}

    public static void main(String[] args) throws IOException {
        List<String> files = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).lines().toList();
        if (!accepts(files, new PrintWriter(System.err, true, StandardCharsets.UTF_8))) {
            System.exit(1);
        }
        System.out.println("Error Prone and NullAway accept " + files.size() + " files.");
    }

    static boolean accepts(List<String> files, PrintWriter findings) throws IOException {
        Map<String, List<String>> bySourceFolder = files.stream()
                .collect(Collectors.groupingBy(file -> file.replaceFirst("(/src/(main|test))/java/.*", "$1"), TreeMap::new,
                        Collectors.toList()));
        boolean accepted = true;
        for (Map.Entry<String, List<String>> folder : bySourceFolder.entrySet()) {
            Path facts = Path.of(folder.getKey(), "../..", BUILD_FACTS).normalize();
            if (Files.isRegularFile(facts)) {
                accepted &= compiles(folder.getValue(), Files.readAllLines(facts), findings);
            } else {
                findings.println(folder.getKey() + " is not in a module that was built: there is no " + facts);
                accepted = false;
            }
        }
        return accepted;
    }

    private static boolean compiles(List<String> files, List<String> facts, PrintWriter findings) {
        List<String> arguments = new ArrayList<>(OPTIONS);
        arguments.addAll(List.of("--release", facts.getFirst(), "-classpath", withFoldersForOurJars(facts.getLast())));
        arguments.addAll(files);
        return ToolProvider.findFirst("javac").orElseThrow().run(findings, findings, arguments.toArray(String[]::new)) == 0;
    }

    /** A build that runs beside this check may be writing the jars again. */
    private static String withFoldersForOurJars(String classPath) {
        return classPath.replaceAll("/target/canvass-[^/:]+-tests\\.jar", "/target/test-classes")
                .replaceAll("/target/canvass-[^/:]+\\.jar", "/target/classes");
    }
}
