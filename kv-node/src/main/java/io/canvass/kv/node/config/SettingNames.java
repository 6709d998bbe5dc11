package io.canvass.kv.node.config;

import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/** The names of all settings under {@code kv.}, in the forms in which Spring Boot reads them. */
final class SettingNames {
    /** Edit cost of an omitted character. It is low because names are often shortened, as in KV_AUTHENTICATION. */
    private static final int OMITTED = 1;
    private static final int SUPERFLUOUS = 2;
    /** Stands for the name of an issuer, which the operator chooses. */
    private static final String ANY_NAME = "name";
    private static final Pattern ISSUER =
            Pattern.compile("(?i)(?<=^kv\\.security\\.issuers\\.)[^.]+|(?<=^kv_security_issuers_)[^_]+");

    /** Maps the result of {@link #uniform} to the documented name. */
    private final Map<String, String> properties = new LinkedHashMap<>();
    /** Maps each accepted environment variable to the documented property name. */
    private final Map<String, String> variables = new LinkedHashMap<>();
    /** The list settings, whose names can end with an index such as {@code [0]}. */
    private final Set<String> lists = new HashSet<>();

    SettingNames() {
        List<String> names = new ArrayList<>();
        collect(KvProperties.PREFIX, KvProperties.class, names);
        for (String name : names) {
            properties.put(uniform(name), name);
            variables.put(variable(name), name);
            variables.put(name.replace('.', '_').replace('-', '_').toUpperCase(Locale.ROOT), name);
        }
    }

    private void collect(String prefix, Class<?> group, List<String> names) {
        for (RecordComponent component : group.getRecordComponents()) {
            String name = prefix + "." + DataObjectPropertyName.toDashedForm(component.getName());
            if (component.getType().isRecord()) {
                collect(name, component.getType(), names);
            } else if (name.equals(KvProperties.Issuer.PREFIX)) {
                collect(name + "." + ANY_NAME, KvProperties.Issuer.class, names);
            } else {
                names.add(name);
                if (component.getType() == List.class) {
                    lists.add(name);
                }
            }
        }
    }

    /** The documented names of all settings. */
    List<String> all() {
        return List.copyOf(properties.values());
    }

    /** Like {@link #all()}, with the settings of each of these issuers. */
    List<String> all(Set<String> issuers) {
        List<String> names = new ArrayList<>(all());
        issuers.forEach(issuer -> collect(KvProperties.Issuer.PREFIX + "." + issuer, KvProperties.Issuer.class, names));
        return names.stream().filter(ConfigurationPropertyName::isValid).toList();
    }

    /** Finds the setting for a property from a file or the command line. A list item maps to its list. */
    Optional<String> ofProperty(String name) {
        return Optional.ofNullable(properties.get(uniform(name.replaceFirst("\\[[0-9]+]$", ""))));
    }

    Optional<String> ofVariable(String name) {
        String upper = general(name).toUpperCase(Locale.ROOT);
        return Optional.ofNullable(variables.get(upper))
                .or(() -> Optional.ofNullable(variables.get(upper.replaceFirst("_[0-9]+_?$", ""))).filter(lists::contains))
                .or(() -> ofProperty(name));
    }

    /** The documented name of the environment variable for a property. */
    static String variable(String property) {
        return property.replace("-", "").replace('.', '_').toUpperCase(Locale.ROOT);
    }

    /** Finds the property with the smallest edit distance to the name, which may be in any form. */
    String nearest(String name) {
        String flat = flat(name);
        return properties.values().stream()
                .min(Comparator.comparingInt(known -> distance(flat, flat(known))))
                .orElseThrow();
    }

    private static String general(String name) {
        return ISSUER.matcher(name).replaceFirst(ANY_NAME);
    }

    private static String uniform(String name) {
        return general(name).replace("-", "").replace("_", "").toLowerCase(Locale.ROOT);
    }

    private static String flat(String name) {
        return uniform(name).replace(".", "");
    }

    private static int distance(String written, String known) {
        int[] costs = new int[known.length() + 1];
        for (int column = 0; column <= known.length(); column++) {
            costs[column] = column * OMITTED;
        }
        for (int row = 1; row <= written.length(); row++) {
            int diagonal = costs[0];
            costs[0] = row * SUPERFLUOUS;
            for (int column = 1; column <= known.length(); column++) {
                int same = written.charAt(row - 1) == known.charAt(column - 1) ? diagonal : Integer.MAX_VALUE;
                diagonal = costs[column];
                costs[column] = Math.min(same, Math.min(costs[column] + SUPERFLUOUS, costs[column - 1] + OMITTED));
            }
        }
        return costs[known.length()];
    }
}
