package io.canvass.kv.node.config;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.canvass.kv.node.support.files.ReferencePage;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import org.hibernate.validator.constraints.time.DurationMax;
import org.hibernate.validator.constraints.time.DurationMin;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.boot.convert.DurationStyle;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;

/** Generates {@code docs/reference/configuration.md} from the metadata and ranges of the settings. */
class ConfigurationReferenceTest {
    private static final Pattern NAMED = Pattern.compile("`(kv\\.[a-z0-9.-]+)`");
    /** A setting stands in the first section that names it or one of its groups. */
    private static final List<Section> SECTIONS = List.of(
            new Section("Common", List.of(
                    "kv.node.id", "kv.data-dir", "kv.cluster.voters", "kv.memory.total", "kv.security.authentication",
                    "kv.security.admin-token-file", "kv.peer.tls.bundle", "kv.backup.destination", "kv.etcd.port",
                    "kv.raft.election-timeout")),
            new Section("Members and addresses", List.of("kv.node", "kv.cluster", "kv.peer")),
            new Section("Security", List.of("kv.security", "kv.console", "kv.require-precondition-prefixes")),
            new Section("Backups", List.of("kv.backup")),
            new Section("History and disks", List.of("kv.history", "kv.disk", "kv.check")),
            new Section("Requests", List.of("kv.value", "kv.txn", "kv.request", "kv.stream", "kv.read")),
            new Section("Watches, leases and locks", List.of("kv.watch", "kv.lease", "kv.lock")),
            new Section("The etcd port", List.of("kv.etcd")),
            new Section("Health and shutdown", List.of("kv.health", "kv.shutdown", "management")),
            new Section("Replication", List.of("kv.raft", "kv.forward")));

    private record Section(String title, List<String> names) {}

    private record Setting(String name, String type, String meaning, String fallback, String range) {
        String group() {
            return name.substring(0, name.lastIndexOf('.'));
        }

        boolean isIn(String nameOrGroup) {
            return name.equals(nameOrGroup) || name.startsWith(nameOrGroup + ".");
        }

        String row() {
            return "| `" + name + "` | " + meaning + " | " + type + range + " | " + fallback + " |";
        }
    }

    @Test
    void theReferencePageIsCurrent() throws IOException {
        ReferencePage.check("configuration.md", page(settings()));
    }

    @Test
    void everySettingHasADescription() {
        assertThat(settings()).hasSizeGreaterThan(60).allSatisfy(setting -> {
            assertThat(setting.meaning()).as(setting.name()).hasSizeGreaterThan(10);
            assertThat(setting.type()).as(setting.name()).isNotBlank();
        });
    }

    @Test
    void everySettingNamedInTheManualExists() throws IOException {
        Set<String> known = new LinkedHashSet<>();
        settings().forEach(setting -> {
            known.add(setting.name());
            for (String group = setting.group(); group.contains("."); group = group.substring(0, group.lastIndexOf('.'))) {
                known.add(group);
            }
        });
        StringBuilder manual = new StringBuilder(Files.readString(Path.of("..", "README.md")));
        try (Stream<Path> files = Files.walk(Path.of("..", "docs"))) {
            for (Path page : files.filter(file -> file.toString().endsWith(".md")).toList()) {
                manual.append(Files.readString(page));
            }
        }
        List<String> named = NAMED.matcher(manual).results().map(found -> found.group(1)).toList();
        assertThat(named).hasSizeGreaterThan(15).isSubsetOf(known);
    }

    private static List<Setting> settings() {
        try (InputStream metadata =
                KvProperties.class.getResourceAsStream("/META-INF/spring-configuration-metadata.json")) {
            assertThat(metadata).as("the metadata of the settings").isNotNull();
            List<Setting> settings = new ArrayList<>();
            for (JsonNode property : JsonMapper.shared().readTree(metadata).path("properties")) {
                settings.add(setting(property));
            }
            settings.sort(Comparator.comparing(Setting::group).thenComparing(Setting::name));
            return settings;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Setting setting(JsonNode property) {
        String name = property.path("name").asString();
        String source = property.path("sourceType").asString();
        return new Setting(
                name,
                type(property.path("type").asString()),
                property.path("description").asString().replace("|", "\\|"),
                fallback(property.path("defaultValue")),
                range(source, name.substring(name.lastIndexOf('.') + 1)));
    }

    private static String type(String name) {
        return switch (name) {
            case "java.time.Duration" -> "duration";
            case "org.springframework.util.unit.DataSize" -> "size";
            case "java.lang.Boolean" -> "`true` or `false`";
            case "java.lang.Integer", "java.lang.Long", "java.lang.Short" -> "number";
            case "java.lang.String" -> "text";
            case "java.util.UUID" -> "UUID";
            default -> {
                if (name.startsWith("java.util.List") || name.startsWith("java.util.Set")) {
                    yield "list";
                }
                yield name.startsWith("java.util.Map") ? "map" : choices(name);
            }
        };
    }

    private static String choices(String type) {
        try {
            Object[] constants = Class.forName(type).getEnumConstants();
            assertThat(constants).as("the values of %s", type).isNotNull();
            return Arrays.stream(constants)
                    .map(constant -> "`" + constant.toString().toLowerCase(Locale.ROOT).replace('_', '-') + "`")
                    .reduce((some, next) -> some + ", " + next)
                    .orElseThrow();
        } catch (ClassNotFoundException e) {
            throw new AssertionError(type, e);
        }
    }

    private static String fallback(JsonNode value) {
        String text = value.isArray()
                ? value.valueStream().map(JsonNode::asString).reduce((some, next) -> some + "," + next).orElse("")
                : value.isMissingNode() ? "" : value.asString();
        return text.isEmpty() ? "" : "`" + text + "`";
    }

    // ---- ranges, from the validation annotations

    private static String range(String source, String name) {
        try {
            Class<?> type = Class.forName(source);
            return Arrays.stream(type.getDeclaredFields())
                    .filter(field -> dashed(field.getName()).equals(name))
                    .findFirst()
                    .map(field -> range(
                            field.getAnnotation(DurationMin.class),
                            field.getAnnotation(DurationMax.class),
                            field.getAnnotation(Min.class),
                            field.getAnnotation(Max.class),
                            field.getAnnotation(DataSizeBetween.class)))
                    .orElse("");
        } catch (ClassNotFoundException e) {
            throw new AssertionError(source, e);
        }
    }

    private static String range(
            @Nullable DurationMin durationMin,
            @Nullable DurationMax durationMax,
            @Nullable Min min,
            @Nullable Max max,
            @Nullable DataSizeBetween size) {
        String low = durationMin != null ? duration(durationMin) : min != null ? String.valueOf(min.value()) : "";
        String high = durationMax != null ? duration(durationMax) : max != null ? String.valueOf(max.value()) : "";
        if (size != null) {
            low = size.min();
            high = size.max();
        }
        return low.isEmpty() && high.isEmpty() ? "" : high.isEmpty() ? ", from " + low : ", " + low + " to " + high;
    }

    private static String duration(DurationMin bound) {
        return shown(Duration.ofDays(bound.days())
                .plusHours(bound.hours())
                .plusMinutes(bound.minutes())
                .plusSeconds(bound.seconds())
                .plusMillis(bound.millis())
                .plusNanos(bound.nanos()));
    }

    private static String duration(DurationMax bound) {
        return shown(Duration.ofDays(bound.days())
                .plusHours(bound.hours())
                .plusMinutes(bound.minutes())
                .plusSeconds(bound.seconds())
                .plusMillis(bound.millis())
                .plusNanos(bound.nanos()));
    }

    private static String shown(Duration duration) {
        if (duration.isZero()) {
            return "0";
        }
        if (duration.toMillis() % 1000 != 0) {
            return DurationStyle.SIMPLE.print(duration, ChronoUnit.MILLIS);
        }
        return duration.toSeconds() % 3600 == 0 ? duration.toHours() + "h" : duration.toSeconds() + "s";
    }

    private static String dashed(String camel) {
        return camel.replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT);
    }

    private static String page(List<Setting> settings) {
        StringBuilder page = new StringBuilder("""
                # Settings

                Set a property on the command line (`--kv.raft.election-timeout=2s`), in the environment
                (`KV_RAFT_ELECTIONTIMEOUT=2s`) or in a file. Most clusters need only the [common ones](#common).

                - Files are read in this order of precedence: `--spring.config.additional-location`, then
                  `config/application.yaml` and `application.yaml` in the working directory (`/etc/canvass` on an
                  installed node), then `application.yaml` next to the jar. The node logs which files it read.
                - Settings, certificates, keys and tokens can be in UTF-8, or in UTF-16 with a byte order mark.
                  They can have any line ends.
                - Unknown names, invalid values and conflicting settings prevent startup. Service variables of
                  Kubernetes and Docker, such as `KV_SERVICE_HOST`, are ignored.
                - Durations need a unit: `100ms`, `10s`, `5m`, `24h`. Sizes use powers of 1024: `64KB`, `16MB`, `1GB`.
                - A host is a name (underscores are allowed), an IPv4 address, or an IPv6 address in brackets.
                - Spring Boot's settings also apply, such as `server.port` (8080), `server.address` (127.0.0.1) and
                  `logging.*`. Some [move the probes and the actuator](../operate/monitoring.md#spring-boots-settings).
                - `spring.config.location` replaces the other places. The built-in defaults still apply, except that
                  `server.address` then defaults to all addresses. `spring.main.lazy-initialization` has no effect.
                """);
        Set<Setting> remaining = new LinkedHashSet<>(settings);
        for (Section section : SECTIONS) {
            page.append("\n## ").append(section.title()).append("\n\n");
            page.append("| Property | Meaning | Value | Default |\n|---|---|---|---|\n");
            for (String name : section.names()) {
                List<Setting> rows = remaining.stream().filter(setting -> setting.isIn(name)).toList();
                assertThat(rows).as("the settings of %s", name).isNotEmpty();
                rows.forEach(setting -> page.append(setting.row()).append('\n'));
                rows.forEach(remaining::remove);
            }
        }
        assertThat(remaining).as("settings without a section").isEmpty();
        return page.toString();
    }
}
