package io.canvass.spring.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A random repository of Config Server, with profiles, lists, encrypted values and imports, also in circles. */
final class RandomRepository {
    private static final List<String> REQUIRED = List.of("shop.yml", "db.yml", "sub/mq.properties");
    private static final List<String> OPTIONAL = List.of("application.yml", "application-prod.yml", "shop-prod.yml",
            "shop-eu.properties", "db-prod.yml", "db-eu.yml", "sub/mq-prod.properties", "sub/shop.yml", "log.yaml",
            "sub/application-eu.yml", "log-default.yaml");

    final Map<String, String> files = new TreeMap<>();
    final String profiles;
    private final Random random;
    private final List<String> ciphers;
    private int documents;

    RandomRepository(long seed, List<String> ciphers) {
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.ciphers = ciphers;
        this.profiles = pick(List.of("default", "prod", "prod,eu", "eu,prod"));
        REQUIRED.forEach(this::write);
        OPTIONAL.stream().filter(file -> random.nextBoolean()).forEach(this::write);
    }

    void change() {
        write(pick(REQUIRED));
        write(pick(OPTIONAL));
        files.remove(pick(OPTIONAL));
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void write(String file) {
        boolean yaml = !file.endsWith(".properties");
        files.put(file, IntStream.rangeClosed(0, random.nextInt(3))
                .mapToObj(index -> document(file, index).entrySet().stream()
                        .map(entry -> entry.getKey() + (yaml ? ": '" + entry.getValue() + "'" : "=" + entry.getValue()))
                        .collect(Collectors.joining("\n")))
                .collect(Collectors.joining(yaml ? "\n---\n" : "\n#---\n")));
    }

    private Map<String, String> document(String file, int index) {
        Map<String, String> values = new LinkedHashMap<>(Map.of("document", file + " " + documents++));
        if (index > 0 && random.nextBoolean()) {
            values.put("spring.config.activate.on-profile", pick(List.of("prod", "eu", "!prod", "prod & eu")));
        }
        String top = file.startsWith("sub/") ? "../" : pick(List.of("", "./"));
        IntStream.range(0, random.nextInt(4) - 1).forEach(i -> values.put("spring.config.import[" + i + "]", pick(
                List.of(top + pick(REQUIRED), top + "${unset:db}.yml;optional:" + top + "log.yaml",
                        "optional:" + top + pick(OPTIONAL), "optional:" + top + "sub/"))));
        IntStream.range(0, random.nextInt(4)).forEach(i -> {
            values.put("app.partners[" + i + "].url", "url " + documents);
            values.put("app.partners[" + i + "].password", random.nextBoolean() ? pick(ciphers) : "plain");
        });
        values.put("app.secrets." + pick(List.of("a", "b", "c")), pick(ciphers));
        return values;
    }
}
