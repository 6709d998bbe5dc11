package io.canvass.kv.node.cluster.membership;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

import io.canvass.kv.node.config.InvalidSettingException;
import io.canvass.kv.node.support.disk.DurableFile;

/**
 * Durable membership facts that cannot be stored in the log. One file holds {@code name=value} lines, and another marks
 * a node that formed a separate cluster by mistake. Thread-safe.
 */
final class MembershipNotes {
    private static final String NEXT_DIRECTORY_ID = "next-directory-id";
    private static final String FORMED_AT = "formed-at-millis";
    private static final String INITIAL_VERSION = "initial-version";
    private static final String REFUSED_BESIDE_MEMBER = "refused-beside-member";
    private static final String ETCD_URL_OF = "etcd-url.";

    private final Path file;
    private final Path outsideFile;

    MembershipNotes(Path file, Path outsideFile) {
        this.file = file;
        this.outsideFile = outsideFile;
    }

    /**
     * The ID that the data directory will get. It survives a restart, because other nodes may have seen it. Call this
     * only while the directory is unformatted: choosing an ID deletes the notes about any earlier directory.
     *
     * @throws InvalidSettingException if the ID cannot be written
     */
    synchronized UUID nextDirectoryId() {
        Map<String, String> notes = read();
        Optional<UUID> known = Optional.ofNullable(notes.get(NEXT_DIRECTORY_ID)).flatMap(MembershipNotes::uuid);
        if (known.isPresent()) {
            return known.get();
        }
        UUID next = UUID.randomUUID();
        try {
            Files.deleteIfExists(outsideFile);
            write(Map.of(NEXT_DIRECTORY_ID, next.toString()));
        } catch (IOException e) {
            throw new InvalidSettingException(
                    "kv.data-dir", String.valueOf(file.toAbsolutePath().normalize().getParent()),
                    "the file " + file.getFileName() + " cannot be written there (" + e + ")",
                    "check free space, inodes (df -i) and permissions, and start this node again");
        }
        return next;
    }

    /** Records that this node is forming a new cluster on an empty data directory. */
    void formed(long atMillis) throws IOException {
        put(FORMED_AT, Long.toString(atMillis));
    }

    /** When this node formed its cluster on an empty data directory; empty if it joined, or did not record that. */
    synchronized Optional<Long> formedAtMillis() {
        String at = read().getOrDefault(FORMED_AT, "");
        return at.matches("[0-9]{1,18}") ? Optional.of(Long.parseLong(at)) : Optional.empty();
    }

    /** Records {@link NodeInfo#initialVersion}. */
    void initialVersion(int version) throws IOException {
        put(INITIAL_VERSION, Integer.toString(version));
    }

    synchronized int initialVersion() {
        String version = read().getOrDefault(INITIAL_VERSION, "");
        return version.matches("[0-9]{1,4}") ? Integer.parseInt(version) : 0;
    }

    /** Forgets the reserved directory ID once the directory is formatted, so that no other directory ever gets that ID. */
    synchronized void formatted() throws IOException {
        Map<String, String> notes = read();
        if (notes.remove(NEXT_DIRECTORY_ID) != null) {
            write(notes);
        }
    }

    /** Records that this node asked to join while a member with its node ID was connected. */
    void refusedBesideMember() throws IOException {
        put(REFUSED_BESIDE_MEMBER, "true");
    }

    synchronized boolean wasRefusedBesideMember() {
        return read().containsKey(REFUSED_BESIDE_MEMBER);
    }

    /** The members' last known etcd URLs, by node ID. */
    synchronized Map<String, String> etcdUrls() {
        return read().entrySet().stream()
                .filter(note -> note.getKey().startsWith(ETCD_URL_OF))
                .collect(Collectors.toMap(note -> note.getKey().substring(ETCD_URL_OF.length()), Map.Entry::getValue));
    }

    synchronized void etcdUrls(Map<String, String> urls) throws IOException {
        Map<String, String> notes = read();
        notes.keySet().removeIf(name -> name.startsWith(ETCD_URL_OF));
        urls.forEach((member, url) -> notes.put(ETCD_URL_OF + member, url));
        write(notes);
    }

    /** @param why a sentence without a full stop */
    synchronized void outside(String why) throws IOException {
        DurableFile.write(outsideFile, why + "\n");
    }

    /** The explanation recorded when this node found that it had formed a separate cluster by mistake, if any. */
    synchronized Optional<String> outside() {
        try {
            return Files.exists(outsideFile) ? Optional.of(Files.readString(outsideFile).strip()) : Optional.empty();
        } catch (IOException e) {
            return Optional.of("This node formed a separate cluster by mistake. The details are in " + outsideFile
                    + ", which cannot be read (" + e + ")");
        }
    }

    private synchronized void put(String name, String value) throws IOException {
        Map<String, String> notes = read();
        if (!value.equals(notes.put(name, value))) {
            write(notes);
        }
    }

    /** Treats an unreadable file as empty, because every note is optional. */
    private Map<String, String> read() {
        Map<String, String> notes = new TreeMap<>();
        try {
            if (Files.exists(file)) {
                for (String line : Files.readAllLines(file)) {
                    String[] note = line.split("=", 2);
                    if (note.length == 2) {
                        notes.put(note[0], note[1]);
                    }
                }
            }
        } catch (IOException _) {
            notes.clear();
        }
        return notes;
    }

    private void write(Map<String, String> notes) throws IOException {
        DurableFile.write(file, notes.entrySet().stream()
                .map(note -> note.getKey() + "=" + note.getValue() + "\n")
                .collect(Collectors.joining()));
    }

    private static Optional<UUID> uuid(String text) {
        try {
            return Optional.of(UUID.fromString(text));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
