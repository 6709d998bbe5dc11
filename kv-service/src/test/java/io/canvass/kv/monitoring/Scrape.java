package io.canvass.kv.monitoring;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A parsed {@code /actuator/prometheus} response. */
final class Scrape {
    private static final Pattern SAMPLE = Pattern.compile("([a-zA-Z_:][a-zA-Z0-9_:]*)(?:\\{(.*)})? (\\S+)");
    private static final Pattern LABEL = Pattern.compile("([a-zA-Z_][a-zA-Z0-9_]*)=\"((?:[^\"\\\\]|\\\\.)*)\"");

    private final Map<String, Map<String, Set<String>>> labels = new TreeMap<>();
    private final Map<String, String> types = new TreeMap<>();
    private final Map<String, String> descriptions = new TreeMap<>();

    private Scrape() {}

    /** @throws IllegalArgumentException if a line is neither a sample nor a comment */
    static Scrape of(String... texts) {
        Scrape scrape = new Scrape();
        for (String text : texts) {
            text.lines().forEach(scrape::line);
        }
        return scrape;
    }

    private void line(String line) {
        if (line.startsWith("# TYPE ")) {
            String[] words = line.split(" ", 4);
            types.put(words[2], words[3]);
        } else if (line.startsWith("# HELP ")) {
            String[] words = line.split(" ", 4);
            descriptions.put(words[2], words.length == 4 ? words[3] : "");
        }
        if (line.isEmpty() || line.startsWith("#")) {
            return;
        }
        Matcher sample = SAMPLE.matcher(line);
        if (!sample.matches()) {
            throw new IllegalArgumentException("No sample: " + line);
        }
        Map<String, Set<String>> known = labels.computeIfAbsent(sample.group(1), _ -> new LinkedHashMap<>());
        if (sample.group(2) != null) {
            Matcher label = LABEL.matcher(sample.group(2));
            while (label.find()) {
                known.computeIfAbsent(label.group(1), _ -> new TreeSet<>()).add(label.group(2));
            }
        }
    }

    /** The names in the TYPE lines. */
    Set<String> families() {
        return types.keySet();
    }

    String typeOf(String family) {
        return types.getOrDefault(family, "");
    }

    String descriptionOf(String family) {
        return descriptions.getOrDefault(family, "");
    }

    /** Series names, including suffixes such as {@code _total} and {@code _bucket}. */
    Set<String> series() {
        return labels.keySet();
    }

    /** The observed values of each label. */
    Map<String, Set<String>> labelsOf(String series) {
        return labels.getOrDefault(series, Map.of());
    }
}
