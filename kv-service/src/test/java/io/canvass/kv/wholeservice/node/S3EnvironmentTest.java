package io.canvass.kv.wholeservice.node;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import com.sun.net.httpserver.HttpServer;
import io.canvass.kv.CanvassApplication;
import io.canvass.kv.Shell;
import io.canvass.kv.node.maintenance.backup.archive.SeaweedFs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("full")
class S3EnvironmentTest {
    /** Every address that the SDK could search for leads to this test's own server. */
    @Test
    void theEnvironmentOfOtherAwsToolsIsIgnored(@TempDir Path folder) throws IOException {
        List<String> asked = new CopyOnWriteArrayList<>();
        HttpServer decoy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", exchange -> {
            asked.add(exchange.getRequestURI().toString());
            exchange.sendResponseHeaders(404, -1);
        });
        decoy.start();
        try (SeaweedFs store = new SeaweedFs(folder)) {
            Path broken = Files.writeString(folder.resolve("profiles"), "[not a profile");
            List<String> command = new ArrayList<>(List.of("env", "-i", "AWS_DEFAULTS_MODE=auto", "AWS_USE_FIPS_ENDPOINT=true",
                    "AWS_ACCESS_KEY_ID=other", "AWS_SECRET_ACCESS_KEY=other", "AWS_CONFIG_FILE=" + broken, "AWS_SHARED_CREDENTIALS_FILE=" + broken,
                    "KV_BACKUP_S3_ENDPOINT=" + store.settings().endpoint(), "KV_BACKUP_S3_CREDENTIALSFILE=" + store.credentials()));
            Stream.of("AWS_EC2_METADATA_SERVICE_ENDPOINT", "AWS_CONTAINER_CREDENTIALS_FULL_URI", "AWS_ENDPOINT_URL", "http_proxy", "HTTP_PROXY")
                    .forEach(name -> command.add(name + "=http://127.0.0.1:" + decoy.getAddress().getPort()));
            String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
            command.addAll(List.of(java, "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"),
                    CanvassApplication.class.getName(), "kvctl", "snapshot", "list", "s3://backups"));

            Shell.Result result = Shell.run(folder, Duration.ofMinutes(2), command);

            assertThat(result.exitValue()).as("%s", result).isZero();
            assertThat(result.err()).isEmpty();
            assertThat(result.out().lines()).singleElement().asString().startsWith("TIME");
            assertThat(asked).isEmpty();
        } finally {
            decoy.stop(0);
        }
    }
}
