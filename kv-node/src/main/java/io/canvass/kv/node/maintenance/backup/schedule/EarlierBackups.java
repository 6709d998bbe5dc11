package io.canvass.kv.node.maintenance.backup.schedule;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.kv.node.maintenance.backup.archive.StoredBackup;
import io.canvass.kv.node.support.disk.DurableFile;
import io.canvass.kv.node.support.files.TextFile;
import io.canvass.raft.storage.Formation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The backups with data that the destination held when this cluster formed empty. They suggest that the nodes lost
 * their disks, and that a restore was forgotten.
 *
 * <p>Names and revisions cannot tell such a cluster from a restored one. So each node that forms a cluster writes a
 * file, which a restored node lacks. The first listing of a destination decides which backups are earlier, and the file
 * keeps the result. A restart, a store that is down or a clock that is wrong later therefore changes nothing.
 *
 * <p>One thread calls {@link #update} and {@link #names}. Any thread may call the other methods.
 */
public final class EarlierBackups {
    static final Duration NEW_FOR = Duration.ofHours(1);

    private static final String CLUSTER = "cluster-id";
    private static final String ID_IS_EXPLICIT = "cluster-id-is-explicit";
    private static final String FORMED_AT = "formed-at-seconds";
    private static final String DESTINATION = "destination";
    private static final String FIRST_DESTINATION = "destination-at-formation";
    private static final String NAMES = "earlier-backups";
    private static final String NEWEST = "newest-remaining";
    private static final Logger LOG = LoggerFactory.getLogger(EarlierBackups.class);

    private final Path file;
    private final UUID cluster;
    private final String destination;
    /** Empty unless this node formed this cluster. */
    private final Properties notes;
    private volatile boolean isFirstDestination;

    EarlierBackups(Path file, UUID cluster, String destination) {
        this.file = file;
        this.cluster = cluster;
        this.destination = destination;
        this.notes = read(file, cluster);
        this.isFirstDestination = !destination.isEmpty() && destination.equals(notes.getProperty(FIRST_DESTINATION));
    }

    /** Call it before the new cluster's log is created. */
    public static void noteFormation(Path file, Formation.Founding formation, String destination, Instant now) {
        Properties notes = new Properties();
        notes.setProperty(CLUSTER, formation.clusterId().toString());
        notes.setProperty(ID_IS_EXPLICIT, Boolean.toString(formation.clusterIdIsExplicit()));
        notes.setProperty(FIRST_DESTINATION, destination);
        notes.setProperty(FORMED_AT, Long.toString(now.getEpochSecond()));
        write(file, notes);
    }

    /**
     * @param listed the destination's backups, oldest first
     * @return whether the {@link #finding} may have changed
     */
    boolean update(List<StoredBackup> listed, Instant now) {
        if (notes.isEmpty()) {
            return false;
        }
        boolean first = !isListed();
        if (first && !isNew(now)) {
            notes.remove(FIRST_DESTINATION);
            isFirstDestination = false;
        }
        if (first) {
            notes.setProperty(NAMES, listed.stream().filter(backup -> isEarlier(backup, now))
                    .map(StoredBackup::name)
                    .collect(Collectors.joining(",")));
        }
        Set<String> earlier = names();
        String newest = listed.reversed().stream().map(StoredBackup::name).filter(earlier::contains).findFirst()
                .orElse("");
        if (first || !newest.equals(notes.getProperty(NEWEST))) {
            notes.setProperty(NEWEST, newest);
            notes.setProperty(DESTINATION, destination);
            write(file, notes);
            return true;
        }
        return false;
    }

    private boolean isEarlier(StoredBackup backup, Instant now) {
        boolean sinceFormation = backup.time().getEpochSecond() >= Long.parseLong(notes.getProperty(FORMED_AT, "0"))
                && !backup.isAheadOf(now);
        // Only an ID from the settings can also be an earlier cluster's.
        boolean own = backup.isOf(cluster) && !Boolean.parseBoolean(notes.getProperty(ID_IS_EXPLICIT));
        return backup.hasData() && !sinceFormation && !own;
    }

    /** A cluster that has served for longer is in use, and stopping it would do more harm than its empty start. */
    boolean isNew(Instant now) {
        return now.getEpochSecond() - Long.parseLong(notes.getProperty(FORMED_AT, "0")) <= NEW_FOR.toSeconds();
    }

    /** Whether this node formed this cluster with today's destination, and did not list it too late. */
    boolean isFirstDestination() {
        return isFirstDestination;
    }

    boolean isListed() {
        return destination.equals(notes.getProperty(DESTINATION));
    }

    Set<String> names() {
        return Stream.of(notes.getProperty(NAMES, "").split(",", -1)).collect(Collectors.toSet());
    }

    /** A clause that names the newest earlier backup that is still there. */
    Optional<String> finding() {
        String newest = isListed() ? notes.getProperty(NEWEST, "") : "";
        if (newest.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(destination + " has the backup " + newest + " with data");
    }

    private static Properties read(Path file, UUID cluster) {
        Properties notes = new Properties();
        try {
            notes.load(new StringReader(Files.readString(file)));
        } catch (NoSuchFileException _) {
            // This node has joined, was restored, or did not record when it formed its cluster.
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("{} cannot be read, so this node cannot raise the alarm STARTED_EMPTY: {}", file, e.toString());
        }
        boolean valid = cluster.toString().equals(notes.getProperty(CLUSTER))
                && notes.getProperty(FORMED_AT, "").matches("\\d{1,18}");
        return valid ? notes : new Properties();
    }

    /** A failure stops neither the node nor its backups. */
    private static void write(Path file, Properties notes) {
        try {
            StringWriter text = new StringWriter();
            notes.store(text, null);
            DurableFile.write(file, text.toString());
        } catch (IOException e) {
            LOG.warn("{} cannot be written, so the alarm STARTED_EMPTY may be wrong after a restart: {}",
                    file, TextFile.reason(e));
        }
    }
}
