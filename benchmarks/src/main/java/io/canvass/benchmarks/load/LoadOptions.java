package io.canvass.benchmarks.load;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The options of {@code load}.
 *
 * @param targets base URLs; connections are assigned round-robin
 * @param keys how many different keys are written or read
 * @param batch writes per request; more than one uses Canvass's {@code POST /v1/batch}
 * @param seconds the measured time, after the warm-up
 * @param timeoutSeconds the request timeout
 * @param pids the server processes whose CPU time and memory are reported
 * @param json whether the report is one line of JSON
 * @param streams concurrent calls per gRPC connection
 * @param token the bearer token for Canvass, or empty
 * @param watchers the number of watchers, over all connections
 * @param leases the number of leases, over all connections
 */
public record LoadOptions(
        List<URI> targets,
        Kind kind,
        Op op,
        int connections,
        int payloadBytes,
        int keys,
        int batch,
        int seconds,
        int warmupSeconds,
        int threads,
        int timeoutSeconds,
        List<Long> pids,
        boolean json,
        int streams,
        String token,
        int watchers,
        int leases) {
    public static final int PAGE_KEYS = 500;
    public static final String HELP = """
            load: send requests in a closed loop. Each connection sends its next request after the previous response.

              --target URL...        base URLs; connections are spread over them
              --kind KIND            canvass, etcd (its HTTP gateway) or grpc (etcd's gRPC API, of either system) (canvass)
              --streams N            concurrent calls per gRPC connection (1)
              --token-file FILE      bearer token for Canvass
              --op OP                put, get, or one of these (put)
                                       fill       writes each key once and ends; run it over HTTP before get and page
                                       page       reads 500 keys; with gRPC, lists all keys at one revision, with counts
                                       txn        compares mod_revision and puts (gRPC)
                                       watch      counts the events that one writer causes for --watchers (gRPC)
                                       keepalive  renews --leases three times in 10 s (gRPC)
              --watchers N           (5000)
              --leases N             (10000)
              --connections N        (16)
              --payload BYTES        length of a value (256)
              --keys N               number of distinct keys (10000)
              --batch N              separate writes per request, sent with POST /v1/batch (1)
              --seconds S            measured time (10)
              --warmup S             unmeasured time before the run (2)
              --threads N            number of event loops (1)
              --timeout S            request timeout (10)
              --pids PID,...         servers whose CPU time, context switches and memory to report (Linux)
              --json                 print one line of JSON
            """;

    private static final int MAX_KEYS = 999_999_999;
    /** One response lists them all. */
    private static final int MAX_TXN_KEYS = 1_000_000;
    private static final int MAX_BATCH = 1_000;

    public LoadOptions {
        targets = List.copyOf(targets);
        pids = List.copyOf(pids);
        if (targets.isEmpty()) {
            throw new UsageException("--target is missing. Give the URL of a server");
        }
        if (streams > 1 && kind != Kind.GRPC) {
            throw new UsageException("--streams requires --kind grpc");
        }
        if (kind == Kind.GRPC && (op == Op.FILL || payloadBytes > GrpcSession.MAX_PAYLOAD_BYTES)) {
            throw new UsageException("--kind grpc does not support fill, or values of more than "
                    + GrpcSession.MAX_PAYLOAD_BYTES + " bytes");
        }
        if (List.of(Op.TXN, Op.WATCH, Op.KEEPALIVE).contains(op) && (kind != Kind.GRPC || threads > 1)) {
            throw new UsageException("--op " + op.name().toLowerCase(Locale.ROOT) + " requires --kind grpc and --threads 1");
        }
        if (op == Op.PAGE && keys < PAGE_KEYS) {
            throw new UsageException("--op page requires at least " + PAGE_KEYS + " --keys");
        }
        if (op == Op.TXN && keys > MAX_TXN_KEYS) {
            throw new UsageException("--op txn supports at most " + MAX_TXN_KEYS + " --keys");
        }
        if (batch > 1 && (kind != Kind.CANVASS || op != Op.PUT)) {
            throw new UsageException("--batch requires --kind canvass and --op put");
        }
    }

    public static LoadOptions parse(List<String> args) {
        Builder builder = new Builder();
        int i = 0;
        while (i < args.size()) {
            String flag = args.get(i++);
            int firstValue = i;
            while (i < args.size() && !args.get(i).startsWith("--")) {
                i++;
            }
            builder.set(flag, args.subList(firstValue, i));
        }
        return builder.build();
    }

    /** A value of the payload's length that differs from call to call. */
    public byte[] randomValue() {
        return RequestTemplate.randomValue(payloadBytes);
    }

    /** The server's protocol. */
    public enum Kind {
        CANVASS,
        ETCD,
        /** etcd's gRPC API. */
        GRPC
    }

    /** The operation of each request. */
    public enum Op {
        PUT,
        GET,
        /** Writes each key once. */
        FILL,
        PAGE,
        TXN,
        WATCH,
        KEEPALIVE
    }

    private static final class Builder {
        private final List<URI> targets = new ArrayList<>();
        private final List<Long> pids = new ArrayList<>();
        private Kind kind = Kind.CANVASS;
        private Op op = Op.PUT;
        private int connections = 16;
        private int payloadBytes = 256;
        private int keys = 10_000;
        private int batch = 1;
        private int seconds = 10;
        private int warmupSeconds = 2;
        private int threads = 1;
        private int timeoutSeconds = 10;
        private boolean json;
        private int streams = 1;
        private String token = "";
        private int watchers = 5_000;
        private int leases = 10_000;

        void set(String flag, List<String> values) {
            switch (flag) {
                case "--target" -> values.forEach(value -> targets.add(target(value)));
                case "--kind" -> kind = oneOf(Kind.class, flag, values);
                case "--op" -> op = oneOf(Op.class, flag, values);
                case "--connections" -> connections = number(flag, values, 1, 100_000);
                case "--payload" -> payloadBytes = number(flag, values, 0, 64 << 20);
                case "--keys" -> keys = number(flag, values, 1, MAX_KEYS);
                case "--batch" -> batch = number(flag, values, 1, MAX_BATCH);
                case "--seconds" -> seconds = number(flag, values, 1, 86_400);
                case "--warmup" -> warmupSeconds = number(flag, values, 0, 86_400);
                case "--threads" -> threads = number(flag, values, 1, 64);
                case "--timeout" -> timeoutSeconds = number(flag, values, 1, 120);
                case "--streams" -> streams = number(flag, values, 1, 1_024);
                case "--watchers" -> watchers = number(flag, values, 1, 1_000_000);
                case "--leases" -> leases = number(flag, values, 1, 1_000_000);
                case "--token-file" -> token = readToken(single(flag, values));
                case "--pids" -> pids.addAll(numbers(flag, single(flag, values)));
                case "--json" -> {
                    if (!values.isEmpty()) {
                        throw new UsageException("--json takes no value, but got '" + values.getFirst() + "'");
                    }
                    json = true;
                }
                default -> throw new UsageException("Unknown option '" + flag + "'");
            }
        }

        LoadOptions build() {
            return new LoadOptions(
                    targets,
                    kind,
                    op,
                    connections,
                    payloadBytes,
                    keys,
                    batch,
                    seconds,
                    warmupSeconds,
                    threads,
                    timeoutSeconds,
                    pids,
                    json,
                    streams,
                    token,
                    watchers,
                    leases);
        }

        private static String readToken(String file) {
            try {
                return Files.readString(Path.of(file)).strip();
            } catch (IOException e) {
                throw new UsageException("Cannot read the token file: " + e);
            }
        }

        private static String single(String flag, List<String> values) {
            if (values.size() != 1) {
                throw new UsageException(flag + " takes one value, but got " + values.size());
            }
            return values.getFirst();
        }

        private static int number(String flag, List<String> values, int min, int max) {
            String text = single(flag, values);
            try {
                int value = Integer.parseInt(text);
                if (value >= min && value <= max) {
                    return value;
                }
            } catch (NumberFormatException e) {
                // Reported below, like a number out of range.
            }
            throw new UsageException(flag + " takes a number from " + min + " to " + max + ", not '" + text + "'");
        }

        private static List<Long> numbers(String flag, String text) {
            try {
                return Stream.of(text.split(",", -1)).map(Long::valueOf).toList();
            } catch (NumberFormatException e) {
                throw new UsageException(flag + " takes comma-separated numbers, not '" + text + "'");
            }
        }

        private static <E extends Enum<E>> E oneOf(Class<E> type, String flag, List<String> values) {
            String text = single(flag, values);
            List<String> names = new ArrayList<>();
            for (E constant : type.getEnumConstants()) {
                String name = constant.name().toLowerCase(Locale.ROOT);
                if (name.equals(text)) {
                    return constant;
                }
                names.add(name);
            }
            throw new UsageException(flag + " must be one of " + String.join(", ", names) + ", not '" + text + "'");
        }

        private static URI target(String text) {
            try {
                URI uri = URI.create(text);
                if ("http".equals(uri.getScheme()) && uri.getHost() != null && uri.getPath().length() <= 1) {
                    return uri;
                }
            } catch (IllegalArgumentException e) {
                // Reported below.
            }
            throw new UsageException("--target takes URLs like http://127.0.0.1:8081, not '" + text + "'");
        }
    }
}
