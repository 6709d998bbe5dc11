package io.canvass.client;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

/**
 * The token in a file that may be replaced. A new token can reach the file before it reaches a node, so the former one
 * stands in while the new one is rejected. Thread-safe.
 */
final class TokenFile implements TokenSource {
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** The former token is forgotten when the new one has been in use for so long without a rejection. */
    private static final long PROBATION_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_BYTES = 16 << 10;
    private static final Pattern CONTENT = Pattern.compile("\\ufeff?\\s*+([!-~]++)\\s*+");

    private final Path file;
    private final LongSupplier clockNanos;
    // Guarded by this.
    private String current;
    private @Nullable String former;
    private boolean currentWasRejected;
    /** When the current token was first read, last rejected, or tried again. */
    private long doubtedNanos;
    private long checkNanos;
    private boolean warned;

    /** @throws IllegalArgumentException if the file cannot be read or holds no token */
    TokenFile(Path file, LongSupplier clockNanos) {
        this.file = file;
        this.clockNanos = clockNanos;
        this.current = read();
        this.checkNanos = clockNanos.getAsLong() + CHECK_NANOS;
    }

    @Override
    public String get() {
        long now = clockNanos.getAsLong();
        if (isCheckDue(now)) {
            // Without the lock, because a file system can hang.
            try {
                found(read(), now);
            } catch (IllegalArgumentException e) {
                warn(e);
            }
        }
        return choose(now);
    }

    private synchronized boolean isCheckDue(long now) {
        return now - checkNanos >= 0;
    }

    private synchronized void found(String token, long now) {
        checkNanos = now + CHECK_NANOS;
        warned = false;
        if (!token.equals(current)) {
            former = currentWasRejected && former != null ? former : current;
            current = token;
            currentWasRejected = false;
            doubtedNanos = now;
        }
    }

    private synchronized void warn(IllegalArgumentException problem) {
        if (!warned) {
            warned = true;
            System.getLogger(TokenFile.class.getName())
                    .log(System.Logger.Level.WARNING, problem.getMessage() + " The previous token stays in use.");
        }
    }

    private synchronized String choose(long now) {
        if (currentWasRejected) {
            if (former != null && now - doubtedNanos < CHECK_NANOS) {
                return former;
            }
            currentWasRejected = false;
            doubtedNanos = now;
        } else if (now - doubtedNanos > PROBATION_NANOS) {
            former = null;
        }
        return current;
    }

    @Override
    public synchronized void rejected(String token) {
        checkNanos = clockNanos.getAsLong();
        if (token.equals(current)) {
            currentWasRejected = true;
            doubtedNanos = checkNanos;
        } else if (token.equals(former)) {
            former = null;
        }
    }

    private String read() {
        if (!Files.isRegularFile(file)) {
            throw invalid("is missing, or is not a regular file");
        }
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(MAX_BYTES + 1);
        } catch (IOException e) {
            throw invalid("cannot be read (" + e + ")");
        }
        // Windows PowerShell writes UTF-16. Its byte order mark begins with FE or FF, which UTF-8 never has.
        boolean wide = bytes.length > 0 && (bytes[0] & 0xfe) == 0xfe;
        Matcher content = CONTENT.matcher(new String(bytes, wide ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8));
        if (bytes.length > MAX_BYTES || !content.matches()) {
            throw invalid("must hold one token of visible ASCII characters, and nothing else. Save it as UTF-8");
        }
        return content.group(1);
    }

    private IllegalArgumentException invalid(String problem) {
        return new IllegalArgumentException("The file " + file + " " + problem
                + ". Check CanvassClient.Builder.tokenFile (canvass.token-file in Spring Boot).");
    }
}
