package io.canvass.spring.config;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;
import io.canvass.client.Entry;
import io.canvass.client.UnavailableException;

/**
 * Answers the proposals of {@code kvctl push --ask}. An answer names files, properties and kinds of errors, but never a
 * value, because a proposal can copy a secret into any property. Thread-safe.
 */
final class Proposals {
    private static final String FORMAT = "canvass-proposal-1";
    private static final int MAX_BYTES = 1 << 20;
    /** Many answers about damaged copies of an encrypted value would reveal it: a padding oracle. */
    private static final int MAX_FAILED_DECRYPTIONS = 10;
    private static final long FAILURE_MEMORY_NANOS = TimeUnit.HOURS.toNanos(1);

    private final CanvassClient client;
    private final Imports imports;
    private final Updater updater;
    private final Queue<Long> failedDecryptionNanos = new ConcurrentLinkedQueue<>();

    /**
     * @param base the revision over which the proposal was laid
     * @param files the proposed keys that the application reads. If there are none, it has no verdict
     * @param refusal empty if the application accepts the proposal
     */
    record Answer(long proposal, long base, List<String> files, String refusal, Coverage.Verdict verdict) {}

    Proposals(CanvassClient client, Imports imports, Updater updater) {
        this.client = client;
        this.imports = imports;
        this.updater = updater;
    }

    /** @throws UnavailableException if a newly imported file cannot be read now */
    Answer answer(String folder, Entry proposal, Feed.Revision base) throws InterruptedException {
        Map<String, Optional<byte[]>> files = decode(folder, proposal.value());
        List<String> read = readBy(base.snapshot(), files);
        Trial trial = new Trial(this::mayDecrypt);
        Coverage.Verdict verdict = new Coverage.Verdict();
        String refusal = "";
        try {
            if (!read.isEmpty()) {
                Map<Location, Map<String, String>> texts = new HashMap<>(base.snapshot().texts());
                texts.replaceAll((location, stored) -> overlay(location, stored, files));
                Snapshot proposed = trial.run(() -> imports.neighbours().complete(
                        imports.entries(), new Snapshot(base.snapshot().cluster(), texts),
                        file -> overlay(file, file.textsAt(client, proposal.revision()), files)));
                read = Stream.concat(read.stream(), readBy(proposed, files).stream()).distinct().toList();
                verdict = updater.check(proposed, trial);
            }
        } catch (UnavailableException e) {
            throw e;
        } catch (RuntimeException | Error e) {
            refusal = describe(e, trial);
        }
        return new Answer(proposal.revision(), base.number(), read, Messages.oneLine(trial.stopped().orElse(refusal)),
                verdict);
    }

    /** The values by key. A deleted key has none. A proposal that is malformed or too large has no keys. */
    private static Map<String, Optional<byte[]>> decode(String folder, byte[] proposal) {
        Map<String, Optional<byte[]>> files = new TreeMap<>();
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(proposal))) {
            if (proposal.length > MAX_BYTES || !in.readUTF().equals(FORMAT)) {
                return Map.of();
            }
            while (in.available() > 0) {
                String name = in.readUTF();
                int length = in.readInt();
                if (length > in.available()) {
                    return Map.of();
                }
                files.put(folder + name, length < 0 ? Optional.empty() : Optional.of(in.readNBytes(length)));
            }
            return files;
        } catch (IOException e) {
            return Map.of();
        }
    }

    private static List<String> readBy(Snapshot snapshot, Map<String, Optional<byte[]>> files) {
        return files.keySet().stream()
                .filter(key -> snapshot.texts().keySet().stream().anyMatch(place -> place.contains(key))).toList();
    }

    private static Map<String, String> overlay(
            Location location, Map<String, String> stored, Map<String, Optional<byte[]>> files) {
        Map<String, String> texts = new HashMap<>(stored);
        files.forEach((key, value) -> {
            if (location.contains(key)) {
                value.ifPresentOrElse(bytes -> texts.put(key, location.decode(bytes)), () -> texts.remove(key));
            }
        });
        return location.withoutState(texts);
    }

    private boolean mayDecrypt() {
        failedDecryptionNanos.removeIf(then -> System.nanoTime() - then > FAILURE_MEMORY_NANOS);
        return failedDecryptionNanos.size() < MAX_FAILED_DECRYPTIONS;
    }

    private String describe(Throwable failure, Trial trial) {
        if (failure instanceof InvalidConfigException invalid) {
            if (invalid.kind() == InvalidConfigException.Kind.SECRET && mayDecrypt()) {
                failedDecryptionNanos.add(System.nanoTime());
            }
            return invalid.summary();
        }
        return Failures.describe(failure, name -> trial.coverage().map(found -> found.suspects(name)).orElse(name));
    }
}
