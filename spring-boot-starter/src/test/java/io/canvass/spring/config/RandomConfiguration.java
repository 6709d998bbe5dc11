package io.canvass.spring.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.yaml.snakeyaml.Yaml;

/** A seeded set of valid configuration files. Their imports begin with a placeholder, which leads either to the disk or to the store. */
final class RandomConfiguration {
    private static final List<String> IMPORTED = List.of("a.yaml", "b.yml", "c.properties");
    private static final List<String> SUFFIXES = List.of("", "-prod", "-eu", "-default");
    private static final List<String> CONDITIONS =
            List.of("prod", "eu", "dev", "default", "!prod", "prod & eu", "dev | eu", "dev,prod", "${WHICH:prod}");
    /** Any file can have these values, so the result depends on what Boot has loaded so far. */
    private static final List<String> STAGE_CONDITIONS = List.of("${stage:prod}", "!${stage:dev}", "${late-stage:prod}");

    final List<String> arguments = new ArrayList<>();
    /** The files that are always on disk. */
    final Map<String, String> local = new TreeMap<>();
    final Map<String, String> stored = new TreeMap<>();

    private final Random random;
    private final Map<String, List<Map<String, Object>>> documents = new TreeMap<>();
    private final Set<String> imported = new TreeSet<>();
    private final Set<String> required = new TreeSet<>();
    private int values;

    RandomConfiguration(long seed) {
        random = new Random(new SplittableRandom(seed).nextLong());
        sometimes(3, () -> arguments.add("WHICH=" + pick("eu", "dev")));
        sometimes(6, () -> arguments.add("lateStage=" + pick("eu", "dev")));
        sometimes(6, () -> arguments.add("app.name=argument"));
        List<Map<String, Object>> main = documents(CONDITIONS, 1);
        List<Map<String, Object>> prod = documents(CONDITIONS, 1);
        List<Map<String, Object>> other = documents(CONDITIONS, 1);
        main.add(0, properties());
        main.get(0).put("spring.config.import", imports());
        main.get(0).put("spring.profiles.active", pick("", "prod", "prod,eu", "eu,prod", "all"));
        main.get(0).put("spring.profiles.group.all", "eu,prod");
        sometimes(4, () -> main.get(0).put("spring.main.cloud-platform", "kubernetes"));
        sometimes(3, () -> main.get(0).put("stage", "eu"));
        List<Map<String, Object>> otherEu = documents(CONDITIONS, 1);
        Stream.of(main, prod, other, otherEu).forEach(file -> sometimes(2, () -> addStage(file)));
        if (random.nextInt(3) > 0) {
            sometimes(3, () -> arguments.add("spring.config.import=" + imports()));
            Stream.of(main, prod, other, otherEu).forEach(file -> sometimes(2, () -> pick(file).put("spring.config.import", imports())));
            sometimes(4, () -> pick(other).put("spring.config.import", List.of("configtree:${disk}secrets/")));
        }
        Map.of("application.yaml", main, "application-prod.yaml", prod, "local.yaml", other, "local-eu.yaml", otherEu)
                .forEach((name, file) -> local.put(name, text(name, file)));
        local.put("secrets/app.name", "secret");
        local.put("secrets/app.rules.x", "secret");
        local.put("secrets/late-stage", pick("prod", "eu", "dev"));
        for (String file : imported) {
            SUFFIXES.stream().map(suffix -> file.replace(".", suffix + "."))
                    .filter(name -> required.contains(name) || random.nextInt(3) > 0).forEach(this::create);
        }
    }

    private String imports() {
        List<String> entries = new ArrayList<>();
        for (int i = random.nextInt(1, 4); i > 0; i--) {
            entries.add(random.nextInt(8) == 0 ? storedImport() + ";" + storedImport() : storedImport());
        }
        sometimes(2, () -> entries.add("file:${disk}local.yaml"));
        sometimes(3, () -> entries.add("configtree:${disk}secrets/"));
        Collections.shuffle(entries, random);
        return String.join(",", entries);
    }

    private String storedImport() {
        String file = pick(IMPORTED);
        if (imported.add(file) && random.nextBoolean()) {
            required.add(file);
        }
        return (required.contains(file) ? "" : "optional:") + "${from}" + file;
    }

    /** Creates, replaces, deletes, reorders or edits two or three stored files. */
    void change() {
        for (int i = random.nextInt(2, 4); i > 0; i--) {
            String name = pick(List.copyOf(imported)).replace(".", (random.nextBoolean() ? "" : pick(SUFFIXES)) + ".");
            List<Map<String, Object>> file = documents.get(name);
            int kind = random.nextInt(6);
            if (file == null || kind == 0) {
                create(name);
            } else if (kind == 1 && !required.contains(name)) {
                documents.remove(name);
                stored.remove(name);
            } else {
                switch (kind) {
                    case 2 -> Collections.shuffle(file, random);
                    case 3 -> file.replaceAll(this::shuffled);
                    case 4 -> file.add(random.nextInt(file.size() + 1), properties());
                    default -> pick(file).put("host", "h" + values++);
                }
                store(name, file);
            }
        }
    }

    private void create(String name) {
        List<String> conditions = random.nextBoolean() ? CONDITIONS : STAGE_CONDITIONS;
        List<Map<String, Object>> file = documents(conditions, random.nextInt(1, IMPORTED.contains(name) ? 4 : 3));
        sometimes(3, () -> addStage(file));
        documents.put(name, file);
        store(name, file);
    }

    /** A required file always has a property, because the starter refuses to empty it. */
    private void store(String name, List<Map<String, Object>> file) {
        List<Map<String, Object>> all = new ArrayList<>(file);
        if (required.contains(name)) {
            all.add(Map.of("required", name));
        }
        stored.put(name, text(name, all));
    }

    /** The document has no condition, because Boot refuses a placeholder whose value is in a document that is not active yet. */
    private void addStage(List<Map<String, Object>> file) {
        Map<String, String> stage = random.nextBoolean()
                ? Map.of("stage", pick("prod", "eu", "dev", "${late-stage:eu}")) : Map.of("late-stage", pick("prod", "eu", "dev"));
        file.add(random.nextInt(file.size() + 1), new LinkedHashMap<>(stage));
    }

    private List<Map<String, Object>> documents(List<String> conditions, int count) {
        List<Map<String, Object>> file = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Map<String, Object> document = properties();
            sometimes(2, () -> document.put("spring.config.activate." + pick("on-profile", "onProfile"), pick(conditions)));
            sometimes(8, () -> document.put("spring.config.activate.on-cloud-platform", pick("kubernetes", "none")));
            file.add(document);
        }
        return file;
    }

    private Map<String, Object> properties() {
        Map<String, Object> document = new LinkedHashMap<>();
        sometimes(4, () -> document.put("host", "h" + values++));
        sometimes(4, () -> document.put("url", "//${host:none}/" + values++));
        sometimes(4, () -> document.put("app.name", value()));
        sometimes(4, () -> document.put(pick("app.max-size", "app.maxSize", "app.max_size"), values++));
        sometimes(4, () -> document.put("app.tags", random.nextInt(3) == 0 ? value() + "," + value() : list(this::value)));
        sometimes(4, () -> document.put("app.zones", list(() -> pick("north", "south"))));
        sometimes(3, () -> document.put("app.rules", map(this::value, "[/**]", "[/admin/**]", "x", "y.z")));
        sometimes(3, () -> document.put("app.shipping", map(this::value, 0, 1, 50)));
        sometimes(4, () -> document.put("app.groups", map(() -> list(this::value), "red", "blue")));
        sometimes(4, () -> document.put("app.servers", list(() -> Map.of("labels", map(this::value, "p", "q", "r")))));
        return shuffled(document);
    }

    private Object value() {
        return "v" + values++ + pick("", "", "", "${host:none}", "${url:${host:none}}", "${app.max-size:0}");
    }

    private List<Object> list(Supplier<Object> element) {
        return Stream.generate(element).limit(random.nextInt(4)).toList();
    }

    private Map<Object, Object> map(Supplier<Object> value, Object... keys) {
        Map<Object, Object> map = new LinkedHashMap<>();
        for (int i = random.nextInt(1, 5); i > 0; i--) {
            map.put(pick(List.of(keys)), value.get());
        }
        return map;
    }

    private <K> Map<K, Object> shuffled(Map<K, ?> map) {
        List<Map.Entry<K, ?>> entries = new ArrayList<>(map.entrySet());
        Collections.shuffle(entries, random);
        Map<K, Object> result = new LinkedHashMap<>();
        entries.forEach(entry -> result.put(entry.getKey(), reordered(entry.getValue())));
        return result;
    }

    private Object reordered(Object value) {
        return value instanceof Map<?, ?> map ? shuffled(map)
                : value instanceof List<?> list ? list.stream().map(this::reordered).toList() : value;
    }

    private static String text(String name, List<Map<String, Object>> file) {
        return name.endsWith(".properties")
                ? file.stream().map(document -> lines("", document)).collect(Collectors.joining("\n#---\n"))
                : new Yaml().dumpAll(file.iterator());
    }

    private static String lines(String name, Object value) {
        if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .map(entry -> lines((name.isEmpty() ? "" : name + ".") + entry.getKey(), entry.getValue())).collect(Collectors.joining());
        }
        if (value instanceof List<?> list) {
            return list.isEmpty() ? lines(name, "")
                    : IntStream.range(0, list.size()).mapToObj(i -> lines(name + "[" + i + "]", list.get(i))).collect(Collectors.joining());
        }
        return name + "=" + value + "\n";
    }

    private void sometimes(int oneIn, Runnable action) {
        if (random.nextInt(oneIn) == 0) {
            action.run();
        }
    }

    private String pick(String... choices) {
        return pick(List.of(choices));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    @Override
    public String toString() {
        return arguments + Stream.concat(local.entrySet().stream(), stored.entrySet().stream())
                .map(file -> "\n== " + file.getKey() + "\n" + file.getValue()).collect(Collectors.joining());
    }
}
