package io.canvass.kv.tools;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.stream.Stream;

import io.canvass.kv.node.maintenance.backup.archive.ForwardProxy;
import io.canvass.kv.node.maintenance.backup.archive.S3Mocks;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

@Timeout(120)
class S3OptionsTest extends S3Mocks {
    @Test
    void kvctlAssumesARoleThroughAProxy() throws IOException {
        try (ForwardProxy proxy = new ForwardProxy(folder.resolve("proxy"))) {
            Stream<String> options = Stream.concat(role().stream(),
                    Stream.of("proxy=" + proxy.url() + "/", "proxy-credentials-file=" + proxy.credentials()));
            StringWriter text = new StringWriter();
            int status = Kvctl.run(new PrintWriter(text, true), new PrintWriter(text, true), Stream.concat(
                    Stream.of("snapshot", "list", "s3://backups"), options.map(option -> "--s3-" + option))
                    .toArray(String[]::new));
            assertThat(status).as("%s", text).isZero();
            assertThat(proxy.log()).contains("POST " + stsUrl, "GET " + url + "/backups");
        }
        assertThat(requests).map(request -> request.header(SESSION)).containsExactly("for-first");
    }
}
