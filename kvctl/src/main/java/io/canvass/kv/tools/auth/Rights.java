package io.canvass.kv.tools.auth;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.Printable;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The options that name rights, and the text that shows them. */
final class Rights {
    @Option(names = "--prefix", paramLabel = "PREFIX", description = "What an application needs: --read, --write and --lock.")
    private List<String> all = new ArrayList<>();

    @Option(names = "--read", paramLabel = "PREFIX", description = "Read and watch these keys. Options with a PREFIX can be repeated.")
    private List<String> read = new ArrayList<>();

    @Option(names = "--write", paramLabel = "PREFIX", description = "Write and delete these keys. Does not include --read.")
    private List<String> write = new ArrayList<>();

    @Option(names = "--lock", paramLabel = "PREFIX", description = "Use these locks and elections.")
    private List<String> lock = new ArrayList<>();

    @Option(names = "--report", paramLabel = "PREFIX",
            description = "Import these files into a Spring application: read them, report, and answer 'push --ask'.")
    private List<String> report = new ArrayList<>();

    @Option(names = "--propose", paramLabel = "PREFIX",
            description = "Review changes of these files: read them, and run 'push --ask --dry-run'.")
    private List<String> propose = new ArrayList<>();

    @Option(names = "--monitor", description = "Read the cluster's status and metrics.")
    private boolean monitor;

    @Option(names = "--backup", description = "Download snapshots, which contain all data.")
    private boolean backup;

    @Option(names = "--admin", description = "Do everything.")
    private boolean admin;

    boolean isAdmin() {
        return admin;
    }

    /** The rights as the API takes them. */
    Set<JsonNode> json() {
        Set<JsonNode> rights = new LinkedHashSet<>();
        add(rights, "read", Stream.concat(all.stream(), read.stream()));
        add(rights, "write", Stream.concat(all.stream(), write.stream()));
        add(rights, "lock", Stream.concat(all.stream(), lock.stream()));
        add(rights, "report", report.stream());
        add(rights, "propose", propose.stream());
        if (monitor) {
            rights.add(right("monitor"));
        }
        if (backup) {
            rights.add(right("backup"));
        }
        if (admin) {
            rights.add(right("admin"));
        }
        return rights;
    }

    private static void add(Set<JsonNode> rights, String name, Stream<String> prefixes) {
        prefixes.forEach(prefix -> rights.add(ApiJson.put(right(name), "prefix", prefix.getBytes(StandardCharsets.UTF_8))));
    }

    private static ObjectNode right(String name) {
        return ApiJson.object().put("right", name);
    }

    static String text(Collection<JsonNode> rights) {
        return rights.isEmpty()
                ? "none"
                : rights.stream().map(right -> ApiJson.cell(right, "right") + scope(right)).collect(Collectors.joining(", "));
    }

    private static String scope(JsonNode right) {
        if (ApiJson.has(right, "prefix")) {
            return ApiJson.bytes(right, "prefix").length == 0 ? " *" : " " + shown(right, "prefix") + "*";
        }
        if (ApiJson.has(right, "start")) {
            return " from " + shown(right, "start") + (ApiJson.has(right, "end") ? " before " + shown(right, "end") : "");
        }
        return ApiJson.has(right, "key") ? " only " + shown(right, "key") : "";
    }

    private static String shown(JsonNode right, String field) {
        return Printable.key(ApiJson.bytes(right, field));
    }
}
