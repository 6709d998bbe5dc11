package io.canvass.kv.e2e.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.ZonedCluster;
import io.canvass.raft.transport.TestAuthority;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * One command of etcd's own {@code benchmark} program, with callers on all nodes. It has a certificate, because with a password it
 * would log in again for each keep-alive.
 */
final class EtcdTool implements Row.Run {
    static final String SUBJECT = "CN=root";

    private static final Path CERTIFICATE = Path.of("tool.crt");
    private static final Path KEY = Path.of("tool.key");
    private static final Pattern RATE = Pattern.compile("Requests/sec:\\s+(\\S+)");
    private static final Pattern P99 = Pattern.compile("99% in (\\S+) secs");
    private static final Pattern ERRORS = Pattern.compile("(?m)^\\s+\\[(\\d+)]\\t");
    private static final double FIRST_RATE = 3000;

    private final List<String> program;
    /** The tool takes a number of calls and no time, so each run is sized by the previous one. */
    private final Map<Store, Double> rates = new HashMap<>();

    EtcdTool(String... program) {
        this.program = List.of(program);
    }

    static void writeCertificate(TestAuthority authority) throws IOException {
        TestAuthority.Issued issued = authority.issueForSubject(SUBJECT);
        Files.writeString(CERTIFICATE, issued.certificatePem());
        Files.writeString(KEY, issued.keyPem());
    }

    @Override
    public List<Sample> on(Store store, Duration length) {
        long calls = Math.round(rates.getOrDefault(store, FIRST_RATE) * length.toSeconds());
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of(
                "--endpoints=" + store.nodes().stream().map(node -> "https://" + node + ":" + ZonedCluster.ETCD_PORT).collect(Collectors.joining(",")),
                "--cacert=" + Store.AUTHORITY, "--cert=" + CERTIFICATE, "--key=" + KEY, "--clients=" + Workloads.CALLERS, "--precise",
                "--total=" + calls));
        store.cpu().begin();
        Shell.Result result = Shell.run(Path.of("").toAbsolutePath(), length.plusMinutes(1), command);
        store.cpu().end(calls);
        assertThat(result.exitValue()).as("%s", result).isZero();
        Leases.revokeAll(store);
        Sample sample = parse(result.out());
        rates.put(store, sample.value());
        return List.of(sample);
    }

    static Sample parse(String output) {
        int failed = ERRORS.matcher(output).results().mapToInt(found -> Integer.parseInt(found.group(1))).sum();
        return new Sample(number(RATE, output), 1000 * number(P99, output), failed);
    }

    private static double number(Pattern pattern, String output) {
        return pattern.matcher(output).results().mapToDouble(found -> Double.parseDouble(found.group(1))).findFirst()
                .orElseThrow(() -> new IllegalStateException("etcd's tool printed no result: " + output));
    }
}
