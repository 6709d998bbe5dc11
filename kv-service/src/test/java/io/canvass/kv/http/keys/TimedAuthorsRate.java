package io.canvass.kv.http.keys;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.canvass.kv.api.LocalStore;
import io.canvass.kv.api.Rights;
import io.canvass.kv.api.TestServer;
import io.canvass.kv.api.Wire;
import io.canvass.kv.store.model.Commands;
import io.canvass.kv.store.model.Right;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Compares the write rate with and without authors. Without a log and its syncs, their share is the largest. */
@Tag("timed")
class TimedAuthorsRate {
    private static final int WARM_UP_ROUNDS = 10;
    private static final int ROUNDS = 31;
    private static final int WRITES = 4000;

    @Test
    void authorsCostLessThanAFifthOfTheRateInMemory() {
        TestServer server = TestServer.guarded();
        LocalStore store = server.store();
        String token = new Rights(store).token("alice", Rights.grant(Right.WRITE, "app/"));
        String lines = IntStream.range(0, WRITES)
                .mapToObj(i -> "{\"put\":{\"key\":\"app/" + i + "\",\"value\":\"" + "v".repeat(100) + "\"}}\n")
                .collect(Collectors.joining());
        List<Double> ratios = new ArrayList<>();
        try {
            for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
                long[] nanos = new long[2];
                for (int with : round % 2 == 0 ? List.of(0, 1) : List.of(1, 0)) {
                    store.speak(Commands.AUTHORS_VERSION - 1 + with);
                    long revision = store.revision();
                    long start = System.nanoTime();
                    new Wire(server.port()).post("/v1/batch", "application/x-ndjson", lines, token);
                    nanos[with] = System.nanoTime() - start;
                    assertThat(store.revision()).isEqualTo(revision + WRITES);
                }
                if (round >= 0) {
                    ratios.add((double) nanos[0] / nanos[1]);
                }
            }
        } finally {
            server.stop();
        }
        Collections.sort(ratios);
        System.out.printf(Locale.ROOT, "Rate with authors / without: median %.3f, quartiles %.3f and %.3f%n",
                ratios.get(ROUNDS / 2), ratios.get(ROUNDS / 4), ratios.get(3 * ROUNDS / 4));
        assertThat(ratios.get(ROUNDS / 2)).isGreaterThan(0.8);
    }
}
