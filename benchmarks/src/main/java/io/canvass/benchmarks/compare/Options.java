package io.canvass.benchmarks.compare;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.benchmarks.load.UsageException;

/** The command line of {@code compare} and {@code raft}. */
final class Options {
    static final String SERVICE_JAR = "kv-service/target/canvass-kv-service.jar";

    final Path root = Path.of(System.getProperty("canvass.root", "")).toAbsolutePath();
    final Set<Row> rows = EnumSet.noneOf(Row.class);
    List<String> ops = List.of("put", "get");
    List<String> systems = List.of("canvass", "etcd");
    List<Integer> connections = List.of(1, 16, 64, 256);
    List<Integer> callers = List.of(64, 1);
    List<Integer> inFlight = List.of(1, 64, 1_024);
    List<Fault> faults = List.of(Fault.values());
    List<Integer> writers = List.of(0, 16);
    List<Integer> voters = List.of(3, 5);
    Path directory = root.resolve(".bench");
    Optional<Path> baseline = Optional.empty();
    boolean spread;
    boolean markdown;
    boolean newSurvivors;

    private final Map<Setting, Integer> numbers = new EnumMap<>(Setting.class);
    private boolean ratesOnly;

    Options(List<String> args) {
        int next = 0;
        while (next < args.size()) {
            String flag = args.get(next++);
            int equals = flag.indexOf('=');
            if (flag.equals("--spread")) {
                spread = true;
            } else if (flag.equals("--markdown")) {
                markdown = true;
            } else if (flag.equals("--new-survivors")) {
                newSurvivors = true;
            } else if (equals > 0) {
                set(flag.substring(0, equals), flag.substring(equals + 1));
            } else if (next < args.size()) {
                set(flag, args.get(next++));
            } else {
                throw new UsageException("Unknown option or missing value: '" + flag + "'");
            }
        }
        if (rows.isEmpty()) {
            rows.addAll(ratesOnly ? EnumSet.of(Row.PUT, Row.GET) : EnumSet.complementOf(EnumSet.of(Row.BASELINE, Row.START, Row.MIXED, Row.BUSY)));
            if (baseline.isPresent() && !ratesOnly) {
                rows.addAll(List.of(Row.BASELINE, Row.START));
            }
        }
        if (baseline.isPresent() && Stream.of(Row.START, Row.MIXED, Row.BUSY).noneMatch(rows::contains)) {
            rows.add(Row.BASELINE);
        }
        rows.removeIf(row -> List.of(Row.PUT, Row.GET, Row.GRPC_PUT, Row.GRPC_GET).contains(row) && ops.stream().noneMatch(row.id()::endsWith));
        validate();
    }

    static String help() {
        return "Benchmarks (rows) that compare can run:\n"
                + Stream.of(Row.values()).map(Row::help).collect(Collectors.joining()) + """

                Options:
                  --rows LIST          rows to run (all but mixed and busy; start needs --baseline; only put and get with --only, --connections or --systems)
                  --baseline DIR       another built checkout; adds the baseline row, unless --rows has start, mixed or busy
                  --only put|get       measure one operation
                  --connections LIST   connection counts for the put and get rows (1,16,64,256)
                  --callers LIST       concurrent calls in the grpc-put and grpc-get rows (64,1)
                  --systems LIST       systems to measure in the put, get and sync rows (canvass,etcd)
                  --faults LIST        what happens to the leader in the failover row (kill,pause)
                  --writers LIST       numbers of writers in the failover row; 0 is an idle cluster (0,16)
                  --voters LIST        cluster sizes in the failover row; etcd runs only with 3 (3,5)
                  --new-survivors      in the failover row, skip the warm-up and kill each node in turn, so that all are seconds old
                  --in-flight LIST     concurrent proposals, for raft (1,64,1024)
                  --spread             connect to all nodes instead of the leader
                  --markdown           print Markdown tables
                  --dir DIR            directory for data, logs and results; its disk is measured (.bench in the repository)
                """ + Stream.of(Setting.values()).map(Setting::help).collect(Collectors.joining());
    }

    int get(Setting setting) {
        return numbers.getOrDefault(setting, setting.standard);
    }

    /** Replaces a requested size with the size that the benchmark actually reached, so that the report shows it. */
    void reached(Setting setting, int size) {
        numbers.put(setting, size);
    }

    /** Returns a note for the report that lists which of these settings differ from their defaults. */
    String deviations(Setting... settings) {
        StringJoiner below = new StringJoiner(", ", "; below full size: ", "").setEmptyValue("");
        StringJoiner above = new StringJoiner(", ", "; with ", "").setEmptyValue("");
        for (Setting setting : settings) {
            String text = setting.flag().substring(2) + " " + get(setting);
            if (get(setting) < setting.standard) {
                below.add(text + " of " + setting.standard);
            } else if (get(setting) > setting.standard) {
                above.add(text);
            }
        }
        return below.toString() + above;
    }

    String hotDeviations() {
        return hotDeviations(Setting.KEYS);
    }

    /** @param size the setting that sizes the row */
    String hotDeviations(Setting size) {
        return deviations(Setting.PAIRS, Setting.SECONDS, Setting.SETTLE, size, Setting.PAYLOAD);
    }

    private void set(String flag, String value) {
        ratesOnly |= List.of("--only", "--connections", "--systems").contains(flag);
        Stream<String> items = Stream.of(value.split("[, ]", -1)).distinct();
        switch (flag) {
            case "--rows" -> items.map(item -> oneOf(flag, item, Stream.of(Row.values()).map(Row::id).toList()))
                    .forEach(id -> rows.add(Row.valueOf(id.toUpperCase(Locale.ROOT).replace('-', '_'))));
            case "--only" -> ops = List.of(oneOf(flag, value, List.of("put", "get")));
            case "--systems" -> systems = items.map(item -> oneOf(flag, item, List.of("canvass", "etcd"))).sorted().toList();
            case "--connections" -> connections = items.map(item -> number(flag, item, 1, 100_000)).toList();
            case "--callers" -> callers = items.map(item -> number(flag, item, 1, 1_024)).toList();
            case "--faults" -> faults = items.map(item -> Fault.valueOf(oneOf(flag, item, List.of("kill", "pause")).toUpperCase(Locale.ROOT))).toList();
            case "--writers" -> writers = items.map(item -> number(flag, item, 0, 1_000)).toList();
            case "--voters" -> voters = items.map(item -> Integer.valueOf(oneOf(flag, item, List.of("3", "5")))).toList();
            case "--in-flight" -> inFlight = items.map(item -> number(flag, item, 1, 4_096)).toList();
            case "--dir" -> directory = Path.of(value).toAbsolutePath();
            case "--baseline" -> baseline = Optional.of(Path.of(value).toAbsolutePath());
            default -> {
                Setting setting = Stream.of(Setting.values())
                        .filter(candidate -> candidate.flag().equals(flag))
                        .findFirst()
                        .orElseThrow(() -> new UsageException("Unknown option '" + flag + "'"));
                numbers.put(setting, number(flag, value, setting.min, setting.max));
            }
        }
    }

    private void validate() {
        if (rows.isEmpty()) {
            throw new UsageException("--only excludes every row in --rows");
        }
        boolean usesBaseline = baseline.isPresent() || rows.contains(Row.BASELINE) || rows.contains(Row.START) || rows.contains(Row.MIXED);
        if (usesBaseline && baseline.filter(checkout -> Files.exists(checkout.resolve(SERVICE_JAR))).isEmpty()) {
            throw new UsageException("--baseline must name a checkout that contains " + SERVICE_JAR);
        }
        if (systems.size() == 1 && !EnumSet.of(Row.PUT, Row.GET, Row.SYNC, Row.BASELINE).containsAll(rows)) {
            throw new UsageException("--systems applies only to the put, get and sync rows");
        }
        if (rows.contains(Row.SCALE) && get(Setting.LARGE_KEYS) <= get(Setting.KEYS)) {
            throw new UsageException("--large-keys must be greater than --keys");
        }
    }

    private static String oneOf(String flag, String value, List<String> allowed) {
        if (!allowed.contains(value)) {
            throw new UsageException(flag + " takes " + String.join(", ", allowed) + ", not '" + value + "'");
        }
        return value;
    }

    private static int number(String flag, String text, int min, int max) {
        int value = text.matches("\\d{1,9}") ? Integer.parseInt(text) : -1;
        if (value < min || value > max) {
            throw new UsageException(flag + " takes a number from " + min + " to " + max + ", not '" + text + "'");
        }
        return value;
    }
}
