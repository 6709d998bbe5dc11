package io.canvass.kv.node.maintenance.backup.archive;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.util.List;
import java.util.Optional;

import io.canvass.kv.node.maintenance.backup.ReachedRevision;

/** A backup that is being read. Its content is not verified yet. */
public final class OpenBackup implements Closeable {
    private final String name;
    private final InputStream content;
    private final ReachedRevision reached;
    private final Runnable release;

    private OpenBackup(String name, InputStream content, ReachedRevision reached, Runnable release) {
        this.name = name;
        this.content = content;
        this.reached = reached;
        this.release = release;
    }

    /** Takes ownership of the stream, and closes it on failure. */
    public static OpenBackup of(String name, InputStream stored, List<String> identities) throws IOException {
        return new OpenBackup(name, plain(name, stored, identities), ReachedRevision.NONE, () -> {});
    }

    /**
     * Takes ownership of the destination, and closes it on failure.
     *
     * @param file empty for the newest backup
     */
    public static OpenBackup in(Destination destination, Optional<String> file, List<String> identities) throws IOException {
        try {
            String chosen = file.isPresent() ? file.get() : new Archive(destination).newest().name();
            String name = destination.locate(chosen);
            ReachedRevision reached = reachedIn(destination);
            return new OpenBackup(name, plain(name, destination.read(chosen), identities), reached, destination::close);
        } catch (IOException | RuntimeException e) {
            destination.close();
            throw e;
        }
    }

    private static ReachedRevision reachedIn(Destination destination) {
        try {
            return new Archive(destination).list().stream()
                    .map(one -> new ReachedRevision(one.revision(), "The backup " + destination.locate(one.name())))
                    .reduce(ReachedRevision.NONE, ReachedRevision::max);
        } catch (IOException _) {
            // Listing may be forbidden. The right to read one backup is enough for a restore.
            return ReachedRevision.NONE;
        }
    }

    private static InputStream plain(String name, InputStream stored, List<String> identities) throws IOException {
        try {
            PushbackInputStream in = new PushbackInputStream(stored, Age.START_BYTES);
            byte[] first = in.readNBytes(Age.START_BYTES);
            in.unread(first);
            if (!Age.isEncrypted(first)) {
                return in;
            }
            if (identities.isEmpty()) {
                throw new IOException("The backup " + name + " is encrypted. Pass the file with its secret key as --identity.");
            }
            return Age.decrypt(in, identities);
        } catch (IOException | RuntimeException e) {
            stored.close();
            throw e;
        }
    }

    /** The file's path or URL. */
    public String name() {
        return name;
    }

    /** The highest revision of the scheduled backups in the same destination. */
    public ReachedRevision reached() {
        return reached;
    }

    /** The decrypted snapshot. */
    public InputStream content() {
        return content;
    }

    @Override
    public void close() throws IOException {
        try {
            content.close();
        } finally {
            release.run();
        }
    }
}
