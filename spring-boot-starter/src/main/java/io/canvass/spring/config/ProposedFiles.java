package io.canvass.spring.config;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.canvass.client.CanvassClient;
import io.canvass.client.Entry;
import io.canvass.client.KeyRange;
import io.canvass.client.ReadOption;

/** The files of one proposal that this application imports. Its token may read no others. */
final class ProposedFiles {
    private static final String FORMAT = "canvass-proposal-2";

    private final CanvassClient client;
    private final String folder;
    private final String prefix;
    private final Entry proposal;
    private final List<String> readPrefixes = new ArrayList<>();
    /** The values by the keys of the files. A deleted file has none. */
    private final Map<String, Optional<byte[]>> files = new TreeMap<>();

    ProposedFiles(CanvassClient client, String folder, Entry proposal) {
        this.client = client;
        this.folder = folder;
        this.prefix = Reporter.reserved(folder) + "proposed/";
        this.proposal = proposal;
    }

    /** Reads the proposed files with one request for each watched prefix, which covers most locations. */
    void readWatched(List<Import> imports) {
        imports.forEach(entry -> entry.locations().stream().map(entry::watched)
                .map(watched -> folder.startsWith(watched) ? folder : watched).filter(this::isUnread)
                .forEach(watched -> {
                    readPrefixes.add(watched);
                    client.list(KeyRange.prefix(proposed(watched)), ReadOption.atRevision(proposal.revision()))
                            .filter(this::isPart).forEach(this::add);
                }));
    }

    /** The location's texts with the proposal laid over them. */
    Map<String, String> overlay(Location location, Map<String, String> stored) {
        if (location.format() != Location.Format.KEYS && isUnread(location.key())) {
            client.get(proposed(location.key()), ReadOption.atRevision(proposal.revision())).filter(this::isPart)
                    .ifPresent(this::add);
        }
        Map<String, String> texts = new HashMap<>(stored);
        files.forEach((key, value) -> {
            if (location.contains(key)) {
                value.ifPresentOrElse(bytes -> texts.put(key, location.decode(bytes)), () -> texts.remove(key));
            }
        });
        return location.withoutState(texts);
    }

    List<String> readBy(Snapshot snapshot) {
        return files.keySet().stream()
                .filter(key -> snapshot.texts().keySet().stream().anyMatch(place -> place.contains(key))).toList();
    }

    private boolean isUnread(String key) {
        return proposal.text().equals(FORMAT) && key.startsWith(folder)
                && readPrefixes.stream().noneMatch(key::startsWith);
    }

    private String proposed(String key) {
        return prefix + key.substring(folder.length());
    }

    /** A proposal is one transaction, whose limits also bound the memory here. */
    private boolean isPart(Entry entry) {
        return entry.revision() == proposal.revision();
    }

    /** The first byte is '+' before a content, and '-' for a deletion. */
    private void add(Entry entry) {
        byte[] value = entry.value();
        files.put(folder + entry.key().substring(prefix.length()), value.length > 0 && value[0] == '+'
                ? Optional.of(Arrays.copyOfRange(value, 1, value.length)) : Optional.empty());
    }
}
