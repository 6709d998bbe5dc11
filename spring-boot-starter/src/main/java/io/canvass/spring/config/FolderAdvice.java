package io.canvass.spring.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.DeniedException;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.properties.bind.Binder;

/** Finds the imports that give other values than the import of their folder would. No warning quotes a value. */
record FolderAdvice(CanvassClient client, Binder binder, Imports imports, Snapshot snapshot) {
    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        List<Location> locations = imports.entries().stream().filter(entry -> !Import.isFolder(entry.entry()))
                .flatMap(entry -> entry.locations().stream()).toList();
        locations.stream().filter(location -> location.format() == Location.Format.KEYS)
                .flatMap(prefix -> new TreeMap<>(snapshot.of(prefix)).entrySet().stream())
                .filter(key -> looksLikeAFile(key.getKey(), key.getValue())).map(Map.Entry::getKey).findFirst()
                .ifPresent(key -> warnings.add("The key " + key + " looks like a file, but the import of a prefix reads"
                        + " it as one string. Import " + folderOf(key) + " or " + Location.SCHEME + key));
        locations.stream().map(location -> folderOf(location.key())).distinct()
                .filter(folder -> !Collections.disjoint(folder.locations(), locations))
                .forEach(folder -> compare(folder, warnings));
        return warnings.stream().map(Messages::oneLine).toList();
    }

    private Import folderOf(String key) {
        String entry = Location.SCHEME + key.substring(0, key.lastIndexOf('/') + 1) + "*";
        return Import.of(Objects.requireNonNull(ConfigDataLocation.of(entry)), binder, imports.activation().profiles());
    }

    /** The name alone does not decide, because {@code logging.level.org.yaml} is a property. */
    private boolean looksLikeAFile(String key, String text) {
        return key.matches("(?is).*\\.(ya?ml|properties)") && (text.contains("=") || text.matches("(?s).*:\\s.*"))
                && imports.locations().stream().noneMatch(location -> location.key().equals(key));
    }

    private void compare(Import folder, List<String> warnings) {
        String advice = "Import " + folder + " to read the folder as Config Server and Spring Boot do. Unlike "
                + imports.entries() + ", it would ";
        List<String> further = furtherFiles(folder);
        if (!further.isEmpty()) {
            warnings.add(advice + "also read " + further);
        }
        List<Location> order = imports.activation().order(imports.entries());
        Map<String, Map<String, String>> now = values(order.stream().filter(folder.locations()::contains));
        Map<String, Map<String, String>> then = values(folder.locations().stream().filter(order::contains));
        List<String> names = now.entrySet().stream().filter(entry -> !entry.getValue().equals(then.get(entry.getKey())))
                .flatMap(entry -> entry.getValue().keySet().stream()).sorted().toList();
        if (!names.isEmpty()) {
            warnings.add(advice + "give other values for " + names);
        }
    }

    /** Advice must not stop a start, so a file that cannot be read does not count. */
    private List<String> furtherFiles(Import folder) {
        List<String> found = new ArrayList<>();
        for (Location file : folder.locations()) {
            try {
                if (!snapshot.texts().containsKey(file) && !file.read(client).isEmpty()) {
                    found.add(file.key());
                }
            } catch (CanvassException e) {
                if (!(e instanceof DeniedException)) {
                    break;
                }
            }
        }
        return found;
    }

    /** The winning properties, by their name in any spelling. A list wins as a whole. */
    private Map<String, Map<String, String>> values(Stream<Location> highestFirst) {
        Map<String, Map<String, String>> winners = new HashMap<>();
        highestFirst.map(imports::content).forEach(content -> {
            for (int index = content.sourceCount() - 1; index >= 0; index--) {
                Document document = content.active(index);
                Map<String, Map<String, String>> own = new HashMap<>();
                Stream.of(document.names()).filter(name -> !document.conditions().contains(name)).forEach(name -> {
                    String uniform = Document.group(name);
                    own.computeIfAbsent(uniform, absent -> new HashMap<>()).put(name, "" + document.value(name));
                });
                own.forEach(winners::putIfAbsent);
            }
        });
        return winners;
    }
}
