package io.canvass.spring.config;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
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
import io.canvass.client.DeniedException;
import io.canvass.client.Entry;
import io.canvass.client.UnavailableException;
import org.springframework.beans.TypeMismatchException;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.core.convert.ConversionException;
import org.springframework.validation.FieldError;

/**
 * Answers the proposals of {@code kvctl push --ask}. An answer names files, properties and kinds of errors, but never a
 * value, because a proposal can copy a secret into any property. Thread-safe.
 */
final class Proposals {
    private static final String FORMAT = "canvass-proposal-1";
    private static final int MAX_BYTES = 1 << 20;
    private static final int MAX_UNCHECKED = 20;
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
    record Answer(long proposal, long base, List<String> files, String refusal, List<String> unchecked) {}

    Proposals(CanvassClient client, Imports imports, Updater updater) {
        this.client = client;
        this.imports = imports;
        this.updater = updater;
    }

    /** @throws UnavailableException if a newly imported file cannot be read now */
    Answer answer(String folder, Entry proposal, Feed.Revision base) throws InterruptedException {
        Map<String, Optional<byte[]>> files = decode(folder, proposal.value());
        List<String> read = readBy(base.snapshot(), files);
        Trial trial = new Trial(imports, this::mayDecrypt);
        String refusal = "";
        try {
            if (!read.isEmpty()) {
                Map<Location, Map<String, String>> texts = new HashMap<>(base.snapshot().texts());
                texts.replaceAll((location, stored) -> overlay(location, stored, files));
                Snapshot proposed = trial.run(() -> imports.neighbours().complete(
                        imports.entries(), new Snapshot(base.snapshot().cluster(), texts),
                        file -> overlay(file, file.textsAt(client, proposal.revision()), files)));
                read = Stream.concat(read.stream(), readBy(proposed, files).stream()).distinct().toList();
                updater.check(proposed, trial);
            }
        } catch (UnavailableException e) {
            throw e;
        } catch (RuntimeException | Error e) {
            refusal = describe(e);
        }
        return new Answer(proposal.revision(), base.number(), read, Messages.oneLine(trial.stopped().orElse(refusal)),
                trial.unchecked().stream().limit(MAX_UNCHECKED).map(Messages::oneLine).toList());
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

    private String describe(Throwable failure) {
        if (failure instanceof InvalidConfigException invalid) {
            if (invalid.kind() == InvalidConfigException.Kind.SECRET && mayDecrypt()) {
                failedDecryptionNanos.add(System.nanoTime());
            }
            return invalid.summary();
        }
        String subject = cause(failure, BindValidationException.class).stream()
                .flatMap(invalid -> invalid.getValidationErrors().getAllErrors().stream()
                        .filter(FieldError.class::isInstance)
                        .map(error -> invalid.getValidationErrors().getName() + "." + ((FieldError) error).getField()))
                .sorted().findFirst()
                .or(() -> cause(failure, BindException.class).map(Proposals::property))
                .or(() -> cause(failure, BeanCreationException.class).map(bean -> "A value of " + bean.getBeanName()))
                .orElse(failure instanceof DeniedException ? "An import that the token may not read" : "A value");
        boolean ofType = cause(failure, ConversionException.class).isPresent()
                || cause(failure, TypeMismatchException.class).isPresent();
        return subject + (ofType ? " does not fit its type" : " is rejected by the application");
    }

    /** If a setter throws, Spring Boot names the whole class. The property that it has read last is the setter's. */
    private static String property(BindException failure) {
        return Optional.ofNullable(failure.getProperty()).map(ConfigurationProperty::getName)
                .filter(name -> failure.getName().isAncestorOf(name)
                        && cause(failure, InvocationTargetException.class).isPresent())
                .orElse(failure.getName()).toString();
    }

    private static <T> Optional<T> cause(Throwable failure, Class<T> type) {
        return Messages.causes(failure).filter(type::isInstance).map(type::cast).findFirst();
    }
}
