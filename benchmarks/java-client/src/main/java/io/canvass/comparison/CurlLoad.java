package io.canvass.comparison;

import java.io.BufferedReader;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Runs one curl process, and reads the times that it reports. */
record CurlLoad(String url) implements Load {
    /** Enough passes over the keys for 200,000 requests per second. */
    private static final int PASSES_PER_SECOND = 200;
    private static final String REPORT = "status ";

    @Override
    public Result run(Operation operation, int callers, Duration time) throws IOException {
        // Timings go to standard output, along with the response bodies. On standard error, curl would write them byte by byte.
        List<String> command = new ArrayList<>(List.of("curl", "-q", "-m", "10", "-w", "\\n" + REPORT + "%{http_code} %{time_total}\\n"));
        if (callers > 1) {
            command.addAll(List.of("--parallel", "--parallel-immediate", "--parallel-max", Integer.toString(callers)));
        }
        if (operation == Operation.PUT) {
            command.addAll(List.of("-X", "PUT", "--data-binary", VALUE));
        }
        command.add("--no-progress-meter");
        command.addAll(Collections.nCopies(PASSES_PER_SECOND * (int) (time.toSeconds() + 1), url + "/v1/kv/k[0-" + (KEYS - 1) + "]"));
        Process curl = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
        try (BufferedReader output = curl.inputReader()) {
            // The start of the process is not measured.
            nextLatency(output);
            long begin = System.nanoTime();
            List<Long> latencies = new ArrayList<>();
            do {
                latencies.add(nextLatency(output));
            } while (System.nanoTime() - begin < time.toNanos());
            return Result.of(latencies, System.nanoTime() - begin);
        } finally {
            curl.destroyForcibly().onExit().join();
        }
    }

    private static long nextLatency(BufferedReader output) throws IOException {
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.startsWith(REPORT + "2")) {
                return (long) (Double.parseDouble(line.substring(line.lastIndexOf(' '))) * 1e9);
            }
            if (line.startsWith(REPORT)) {
                throw new IOException("A curl request failed: " + line);
            }
        }
        throw new IOException("curl ended early. Version 7.68 or later is required.");
    }
}
