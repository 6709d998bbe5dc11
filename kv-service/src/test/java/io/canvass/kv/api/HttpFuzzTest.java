package io.canvass.kv.api;

import java.io.IOException;
import java.util.Optional;
import java.util.Random;

import io.canvass.kv.fuzz.HttpFuzz;
import io.canvass.kv.fuzz.NodeLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Sends random requests to a real Tomcat. Every response must be a documented one, and {@code not-applied} must be true.
 * {@code -Dcanvass.fuzz.requests=N} sets the count, {@code -Dcanvass.fuzz.seed=S} the seed, and {@code -Dcanvass.fuzz.only=K}
 * replays one connection.
 */
@ExtendWith(OutputCaptureExtension.class)
@Tag("full")
class HttpFuzzTest extends ApiTest {
    private static final long REQUESTS = Long.getLong("canvass.fuzz.requests", 600);
    private static final long LONG_REQUESTS = 1500;
    private static final long SEED = Long.getLong("canvass.fuzz.seed", 1);

    @Test
    void everyResponseIsADocumentedOne(CapturedOutput output) throws IOException {
        send(REQUESTS, output);
    }

    @Test
    @Tag("long")
    void everyResponseIsADocumentedOneInALongerRun(CapturedOutput output) throws IOException {
        send(LONG_REQUESTS, output);
    }

    private void send(long requests, CapturedOutput output) throws IOException {
        HttpFuzz fuzz = new HttpFuzz(server.port());
        Long only = Long.getLong("canvass.fuzz.only");
        if (only != null) {
            assertThat(fuzz.next(only)).isEmpty();
            return;
        }
        Random numbers = new Random(SEED);
        for (long i = 0; i < requests; i++) {
            long number = numbers.nextLong();
            Optional<String> fault = fuzz.next(number);
            assertThat(fault)
                    .as("Connection %d of seed %d; alone again by -Dcanvass.fuzz.only=%d", i, SEED, number)
                    .isEmpty();
        }
        System.out.println(fuzz.summary());
        assertThat(NodeLog.complaints(output.getAll())).as("What the log complains of").isEmpty();
        assertThat(fuzz.answers(200) + fuzz.answers(201)).as("Requests that were right").isGreaterThan(requests / 10);
        assertThat(fuzz.answers(400)).as("Requests that were not").isGreaterThan(requests / 10);
    }
}
