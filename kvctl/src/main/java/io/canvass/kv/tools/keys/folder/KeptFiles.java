package io.canvass.kv.tools.keys.folder;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

import io.canvass.client.CanvassClient;
import io.canvass.client.Condition;
import io.canvass.client.Entry;
import io.canvass.client.KeyRange;
import io.canvass.client.ReadOption;
import io.canvass.client.Transaction;
import io.canvass.kv.store.model.FolderKeys;
import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.raft.core.Bytes;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * The contents that a folder's recorded pushes need, each under its hash and with a lease of its own. A list of names
 * and hashes is kept like a file. What is read is checked against its hash.
 */
final class KeptFiles {
    /** These fit a node's default limits for one transaction. */
    private static final int BATCH_KEYS = 200;
    private static final int BATCH_BYTES = 1 << 20;

    private final CanvassClient client;
    private final String prefix;

    /** @param revisions of the files' versions; only in a {@linkplain Push#isPartial partial} list */
    record Listing(Map<Bytes, String> hashes, Map<Bytes, Long> revisions) {
        static Listing of(Map<Bytes, Bytes> files, Map<Bytes, Long> revisions) {
            return new Listing(files.entrySet().stream()
                    .collect(Collectors.toMap(Map.Entry::getKey, file -> hash(file.getValue()))), revisions);
        }

        /** Equal lists give equal bytes. */
        Bytes encoded() {
            Map<String, List<Object>> files = new TreeMap<>();
            hashes.forEach((key, hash) ->
                    files.put(ApiJson.base64url(key.array()), List.of(hash, revisions.getOrDefault(key, 0L))));
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (OutputStream out = new GZIPOutputStream(bytes)) {
                JsonMapper.shared().writeValue(out, files);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return Bytes.wrap(bytes.toByteArray());
        }

        private static Optional<Listing> decode(Bytes encoded) {
            Listing listing = new Listing(new HashMap<>(), new HashMap<>());
            try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(encoded.array()))) {
                JsonMapper.shared().readTree(in.readNBytes(StoredFiles.MAX_BYTES)).forEachEntry((name, file) -> {
                    Bytes key = Bytes.wrap(Base64.getUrlDecoder().decode(name));
                    listing.hashes.put(key, file.path(0).asString(""));
                    listing.revisions.put(key, file.path(1).asLong(0));
                });
                return Optional.of(listing);
            } catch (IOException | JacksonException | IllegalArgumentException _) {
                return Optional.empty();
            }
        }
    }

    KeptFiles(CanvassClient client, String folder) {
        this.client = client;
        this.prefix = FolderKeys.of(folder) + FolderKeys.KEPT;
    }

    static String hash(Bytes content) {
        try {
            return ApiJson.base64url(MessageDigest.getInstance("SHA-256").digest(content.array()));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    Optional<Bytes> content(String hash) {
        return Optional.of(hash).filter(name -> name.matches("[\\w-]{43}")).flatMap(name -> client.get(prefix + name))
                .map(entry -> Bytes.wrap(entry.value())).filter(content -> hash(content).equals(hash));
    }

    Optional<Listing> listing(String hash) {
        return content(hash).flatMap(Listing::decode);
    }

    /**
     * @param renewed contents whose copies get the whole TTL from now on
     * @param others contents that are written only if they have no copy
     */
    void keep(Collection<Bytes> renewed, Collection<Bytes> others, Duration ttl) {
        Map<String, Bytes> wanted = new HashMap<>();
        others.forEach(content -> wanted.put(prefix + hash(content), content));
        copies().forEach(copy -> wanted.remove(copy.key()));
        renewed.forEach(content -> wanted.put(prefix + hash(content), content));
        List<String> keys = List.copyOf(wanted.keySet());
        for (int next = 0; next < keys.size(); ) {
            Transaction batch = client.transaction();
            for (int first = next, bytes = 0; next < keys.size() && next - first < BATCH_KEYS; next++) {
                Bytes content = wanted.getOrDefault(keys.get(next), Bytes.EMPTY);
                bytes += content.size();
                if (bytes > BATCH_BYTES && next > first) {
                    break;
                }
                batch.put(keys.get(next), content.array(), ttl);
            }
            batch.commit();
        }
    }

    /** Deletes the copies of these contents, even if another push has just written them. */
    void purge(Collection<Bytes> contents) {
        Set<String> keys = contents.stream().map(content -> prefix + hash(content)).collect(Collectors.toSet());
        copies().map(Entry::key).filter(keys::contains).gather(Gatherers.windowFixed(BATCH_KEYS)).forEach(copies -> {
            Transaction batch = client.transaction();
            copies.forEach(batch::delete);
            batch.commit();
        });
    }

    /** Spares the copies that were written after the revision, because the next push may need them. */
    void delete(Predicate<String> hashes, long revision) {
        copies().filter(copy -> copy.revision() < revision && hashes.test(copy.key().substring(prefix.length())))
                .gather(Gatherers.windowFixed(BATCH_KEYS)).forEach(copies -> {
                    Transaction batch = client.transaction();
                    copies.forEach(copy -> batch.when(Condition.revision(copy.keyBytes(), Condition.Is.LESS, revision))
                            .delete(copy.keyBytes()));
                    batch.commit();
                });
    }

    private Stream<Entry> copies() {
        return client.list(KeyRange.prefix(prefix), ReadOption.keysOnly());
    }
}
