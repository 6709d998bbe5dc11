package io.canvass.kv.e2e.operations;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

import io.canvass.kv.CanvassApplication;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Opens the archives in {@code data-directories}. */
final class Fixtures {
    private Fixtures() {}

    static void unpack(String name, Path folder) throws IOException {
        try (InputStream packed = Objects.requireNonNull(Fixtures.class.getResourceAsStream("/data-directories/" + name + ".zip"));
                ZipInputStream zip = new ZipInputStream(packed)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = folder.resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(file);
                } else {
                    Files.createDirectories(Objects.requireNonNull(file.getParent()));
                    Files.copy(zip, file);
                }
            }
        }
    }

    /** Starts a single node in this JVM. */
    static ConfigurableApplicationContext start(Path dataDir, String... more) {
        Stream<String> usual = Stream.of(
                "--server.port=0", "--server.address=127.0.0.1", "--kv.peer.port=0", "--kv.shutdown.lame-duck=0s",
                "--spring.main.banner-mode=off", "--kv.data-dir=" + dataDir);
        return SpringApplication.run(CanvassApplication.class, Stream.concat(usual, Stream.of(more)).toArray(String[]::new));
    }

    static String url(ConfigurableApplicationContext node) {
        return "http://127.0.0.1:" + node.getEnvironment().getRequiredProperty("local.server.port");
    }
}
