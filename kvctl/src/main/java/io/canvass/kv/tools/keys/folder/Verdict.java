package io.canvass.kv.tools.keys.folder;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.JsonOutput;
import io.canvass.kv.tools.cli.Printable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Describes what the instances have accepted or applied. Its first line has a caveat unless their answers cover
 * everything.
 */
final class Verdict {
    private static final int MAX_NAMES = 100;

    private final List<Report> agreed;
    private final List<String> unreadFiles;
    private final List<String> starting;
    private final List<String> olderStarters;
    private final List<String> incomplete;
    private final ObjectNode json = ApiJson.object();
    private final List<String> lines = new ArrayList<>();

    /**
     * @param starting the instances that read a changed file, but have not started in time to answer
     * @param incomplete see {@link Reports#incomplete}
     */
    Verdict(List<Report> agreed, List<String> unreadFiles, List<String> starting, List<String> olderStarters,
            List<String> incomplete) {
        this.incomplete = incomplete;
        this.olderStarters = olderStarters;
        this.agreed = agreed;
        this.unreadFiles = unreadFiles;
        this.starting = starting;
    }

    /** Describes the answers to a proposal. Single use. */
    Verdict accepted() {
        begin("accepted");
        boolean gaps = add("unchecked", "Not checked", names(Report::answer, "unchecked"));
        gaps |= add("unread", "Read by no running instance", readByNobody());
        gaps |= addCut(Report::answer, "unchecked", "unread");
        gaps |= addFiles();
        gaps |= addSilent();
        add("restart", "Needs a restart", names(Report::answer, "restart"));
        return end("Accepted", gaps, "not everything was checked");
    }

    /** Describes the reports after a push. Single use. */
    Verdict applied() {
        begin("applied");
        addFiles();
        boolean gaps = add("restart", "Needs a restart", names(Report::json, "restart"));
        gaps |= addCut(Report::json, "restart");
        gaps |= addSilent();
        return end("Applied", gaps, "some values may not be in use");
    }

    void print(PrintWriter out, boolean asJson) {
        if (asJson) {
            JsonOutput.print(out, json);
        } else {
            lines.stream().map(Printable::text).forEach(out::println);
        }
    }

    private void begin(String field) {
        json.put(field, agreed.size());
        add("answered", "Answered", agreed.stream()
                .collect(Collectors.groupingBy(Report::kind, TreeMap::new, Collectors.counting()))
                .entrySet().stream().map(kind -> kind.getValue() + " of " + kind.getKey()).toList());
    }

    private Verdict end(String verb, boolean gaps, String qualification) {
        json.put("complete", !gaps && !agreed.isEmpty());
        lines.addFirst(agreed.isEmpty() ? "No instance has " + verb.toLowerCase(Locale.ROOT) + " the files."
                : verb + " by " + agreed.size() + (agreed.size() == 1 ? " instance" : " instances")
                        + (gaps ? ", but " + qualification + "." : "."));
        return this;
    }

    private Set<String> names(Function<Report, JsonNode> part, String field) {
        return agreed.stream().flatMap(report -> Report.texts(part.apply(report).path(field)).stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * The properties that no instance reads. A shared file has properties for several applications, so the answers
     * about the same file are combined.
     */
    private Set<String> readByNobody() {
        Map<List<String>, Set<String>> readByFiles = new HashMap<>();
        agreed.stream().map(Report::answer).forEach(answer -> Stream.of("checked", "unchecked").forEach(field ->
                readByFiles.computeIfAbsent(Report.texts(answer.path("files")), _ -> new HashSet<>())
                        .addAll(Report.texts(answer.path(field)))));
        Set<String> nobody = new TreeSet<>();
        for (Report report : agreed) {
            Set<String> unread = new HashSet<>(Report.texts(report.answer().path("unread")));
            readByFiles.forEach((files, read) -> {
                if (!Collections.disjoint(files, Report.texts(report.answer().path("files")))) {
                    unread.removeAll(read);
                }
            });
            nobody.addAll(unread);
        }
        return nobody;
    }

    private boolean addFiles() {
        return add("unreadFiles", "Files that no running instance reads", unreadFiles);
    }

    /** Names the instances that have shortened these lists. A list without its count may be incomplete too. */
    private boolean addCut(Function<Report, JsonNode> part, String... fields) {
        return add("shortened", "Did not list all such properties", agreed.stream()
                .filter(report -> Stream.of(fields).anyMatch(field -> part.apply(report).path(field + "Count")
                        .asLong(Long.MAX_VALUE) > part.apply(report).path(field).size()))
                .map(Report::name).toList());
    }

    private boolean addSilent() {
        boolean older = add("olderStarter", "Left out, because they have an older starter", olderStarters);
        boolean tooMany = add("tooManyReports", Reports.INCOMPLETE, incomplete);
        return add("starting", "Still starting, or failed to start", starting) || older || tooMany;
    }

    /** Returns whether there are any names. */
    private boolean add(String field, String label, Collection<String> names) {
        names.forEach(json.putArray(field)::add);
        if (!names.isEmpty()) {
            lines.add("  " + label + ": " + Problems.list(names, MAX_NAMES));
        }
        return !names.isEmpty();
    }
}
