package io.canvass.test;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds a Java installation that can run a node. The test itself may use an older version. */
final class JavaHome {
    private static final String PROPERTY = "canvass.test.java-home";
    private static final int OLDEST = 25;
    private static final Pattern VERSION = Pattern.compile("JAVA_VERSION=\"([0-9]{1,4})");

    private JavaHome() {}

    static Path find() {
        String configured = System.getProperty(PROPERTY);
        return (configured == null ? candidates() : Stream.of(Path.of(configured)))
                .filter(JavaHome::isNewEnough)
                .findFirst()
                .map(Path::toAbsolutePath)
                .orElseThrow(() -> new IllegalStateException("A Canvass node needs Java " + OLDEST + " or newer, and none was found"
                        + (configured == null ? "" : " in " + configured) + ". Set the system property " + PROPERTY + " to its folder."));
    }

    private static Stream<Path> candidates() {
        Path own = Path.of(System.getProperty("java.home"));
        String user = System.getProperty("user.home");
        Stream<Path> named = System.getenv().entrySet().stream()
                .filter(variable -> variable.getKey().startsWith("JAVA_HOME"))
                .map(variable -> Path.of(variable.getValue()));
        Stream<Path> installed = Stream.of(
                        own + "/..", "/usr/lib/jvm", "/Library/Java/JavaVirtualMachines", user + "/.sdkman/candidates/java", user + "/.jdks")
                .flatMap(folder -> Stream.ofNullable(new File(folder).listFiles()).flatMap(Arrays::stream).sorted())
                .flatMap(home -> Stream.of(home.toPath(), home.toPath().resolve("Contents/Home")));
        return Stream.concat(Stream.of(own), Stream.concat(named, installed));
    }

    private static boolean isNewEnough(Path home) {
        try {
            Matcher version = VERSION.matcher(Files.readString(home.resolve("release")));
            return version.find() && Integer.parseInt(version.group(1)) >= OLDEST;
        } catch (IOException e) {
            return false;
        }
    }
}
