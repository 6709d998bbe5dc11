package io.canvass.comparison;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

import io.canvass.client.CanvassClient;
import io.canvass.comparison.Load.Operation;
import io.canvass.comparison.Load.Result;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;

/** Runs the scenarios and prints a Markdown table. */
record Comparison(Load client, Load curl, Load jetcd, Duration time) {
    private static final int ROUNDS = 3;
    private static final int MANY_CALLERS = 16;

    private record Pair(Result client, Result other) {}

    /** @param args the URLs of Canvass and etcd, and the duration of each measurement in milliseconds */
    public static void main(String[] args) throws Exception {
        try (CanvassClient canvass = CanvassClient.of(args[0]);
                Client etcd = Client.builder().endpoints(args[1]).build()) {
            KV kv = etcd.getKVClient();
            ThreadLoad client = new ThreadLoad(key -> canvass.put(key, Load.VALUE), key -> canvass.get(key).orElseThrow());
            ThreadLoad jetcd = new ThreadLoad(
                    key -> kv.put(bytes(key), bytes(Load.VALUE)).get(10, TimeUnit.SECONDS),
                    key -> kv.get(bytes(key)).get(10, TimeUnit.SECONDS).getKvs().getFirst());
            client.createKeys();
            jetcd.createKeys();
            new Comparison(client, new CurlLoad(args[0]), jetcd, Duration.ofMillis(Long.parseLong(args[2]))).run();
        }
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    private void run() throws Exception {
        warmUp();
        IO.println("| request | callers | other | client/s | other/s | client : other (range) | client p99, ms | other p99, ms |");
        IO.println("|---|---|---|---|---|---|---|---|");
        for (int callers : List.of(MANY_CALLERS, 1)) {
            for (Operation operation : Operation.values()) {
                measure(operation, callers);
            }
        }
    }

    /**
     * Uses few callers, which leaves processor time for the JIT compilers. Running the Java client also warms up the Canvass
     * node.
     */
    private void warmUp() throws Exception {
        for (int round = 0; round < 2; round++) {
            for (Operation operation : Operation.values()) {
                curl.run(operation, 2, time);
                client.run(operation, 2, time.multipliedBy(4));
                jetcd.run(operation, 2, time.multipliedBy(3));
            }
        }
    }

    private void measure(Operation operation, int callers) throws Exception {
        List<Pair> withCurl = new ArrayList<>();
        List<Pair> withJetcd = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            boolean curlFirst = round % 2 == 0;
            Result first = (curlFirst ? curl : jetcd).run(operation, callers, time);
            Result own = client.run(operation, callers, time);
            Result last = (curlFirst ? jetcd : curl).run(operation, callers, time);
            withCurl.add(new Pair(own, curlFirst ? first : last));
            withJetcd.add(new Pair(own, curlFirst ? last : first));
        }
        print(operation, callers, "curl", withCurl);
        print(operation, callers, "jetcd with etcd", withJetcd);
    }

    private static void print(Operation operation, int callers, String other, List<Pair> pairs) {
        double[] ratios = pairs.stream().mapToDouble(pair -> pair.client().perSecond() / pair.other().perSecond()).sorted().toArray();
        System.out.printf(Locale.ROOT, "| %s | %d | %s | %.0f | %.0f | %.2f (%.2f to %.2f) | %.2f | %.2f |%n",
                operation, callers, other,
                median(pairs, pair -> pair.client().perSecond()), median(pairs, pair -> pair.other().perSecond()),
                ratios[ROUNDS / 2], ratios[0], ratios[ROUNDS - 1],
                median(pairs, pair -> pair.client().p99Millis()), median(pairs, pair -> pair.other().p99Millis()));
    }

    private static double median(List<Pair> pairs, ToDoubleFunction<Pair> value) {
        return pairs.stream().mapToDouble(value).sorted().toArray()[pairs.size() / 2];
    }
}
