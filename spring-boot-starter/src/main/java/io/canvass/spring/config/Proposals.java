package io.canvass.spring.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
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

    /** @throws UnavailableException if a file cannot be read now */
    Answer answer(String folder, Entry proposal, Feed.Revision base) throws InterruptedException {
        ProposedFiles files = new ProposedFiles(client, folder, proposal);
        List<String> read = List.of();
        Trial trial = new Trial(this::mayDecrypt);
        Coverage.Verdict verdict = new Coverage.Verdict();
        String refusal = "";
        try {
            files.readWatched(imports.entries());
            Map<Location, Map<String, String>> texts = new HashMap<>(base.snapshot().texts());
            texts.replaceAll(files::overlay);
            read = files.readBy(base.snapshot());
            if (!read.isEmpty()) {
                Snapshot proposed = trial.run(() -> imports.neighbours().complete(
                        imports.entries(), new Snapshot(base.snapshot().cluster(), texts),
                        file -> files.overlay(file, file.textsAt(client, proposal.revision()))));
                read = Stream.concat(read.stream(), files.readBy(proposed).stream()).distinct().toList();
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
