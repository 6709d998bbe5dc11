package io.canvass.kv.tools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;

/**
 * Creates the command that starts the image's other JVMs, for kvctl and the health check. The container's environment has the
 * node's JVM options, and a second JVM may fail with the node's heap size, collector, agent or debug port.
 */
public final class ToolJava {
    private ToolJava() {}

    /** @param args the file to create; runs while the image is built, on its base image */
    public static void main(String[] args) throws IOException {
        create(Path.of(args[0]), Path.of("/bin/sh"));
    }

    /** Without a shell, nothing can change the environment, so the command is only a link to {@code java}. */
    static void create(Path command, Path shell) throws IOException {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        Files.createDirectories(Objects.requireNonNull(command.getParent()));
        if (Files.isExecutable(shell)) {
            Files.writeString(command, """
                    #!%s
                    unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
                    exec '%s' "$@"
                    """.formatted(shell, java));
            Files.setPosixFilePermissions(command, PosixFilePermissions.fromString("rwxr-xr-x"));
        } else {
            Files.createSymbolicLink(command, java);
        }
    }
}
