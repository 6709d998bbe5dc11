package io.canvass.kv.tasks;

import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;

import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Exercises AES-GCM after a start. The JDK uses the processor's instructions for it only in optimized code, and is about thirty times
 * slower until then. Large records cause few calls, so on a busy node that lasts for minutes. Meanwhile large writes occupy the
 * peer port's thread, heartbeats are late, and leaders resign.
 *
 * <p>The JVM discards optimized code when it loads further classes, so the speed is checked each second for ten minutes.
 */
public final class CipherWarmUp {
    private static final int RECORD_BYTES = 16 << 10;
    /** Between the times for one full record with and without the processor's instructions. */
    private static final long FAST_NANOS = 150_000;
    private static final int MOST_ROUNDS = 1500;
    private static final int CHECKS = 600;

    private final Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    /** It protects nothing. */
    private final SecretKeySpec key = new SecretKeySpec(new byte[32], "AES");
    private long nonce;

    private CipherWarmUp() throws GeneralSecurityException {}

    /** Takes about a second of processor time in the background. Does nothing without the optimizing compiler. */
    public static void start() {
        Thread.ofPlatform().name("kv-cipher-warm-up").daemon(true).start(() -> {
            try {
                if (ManagementFactory.getRuntimeMXBean().getInputArguments().stream().noneMatch("-XX:TieredStopAtLevel=1"::equals)) {
                    new CipherWarmUp().run();
                }
            } catch (GeneralSecurityException | InterruptedException _) {
                // TLS works without it.
            }
        });
    }

    private void run() throws GeneralSecurityException, InterruptedException {
        ByteBuffer heap = ByteBuffer.allocate(2 * RECORD_BYTES);
        ByteBuffer direct = ByteBuffer.allocateDirect(2 * RECORD_BYTES);
        int rounds = 0;
        for (int check = 0; check < CHECKS; check++) {
            while (rounds < MOST_ROUNDS && isSlow(heap)) {
                rounds++;
                for (int bytes = 1; bytes < 100; bytes++) {
                    nanosOf(heap, bytes);
                    nanosOf(direct, bytes);
                }
            }
            Thread.sleep(1000);
        }
    }

    /** Tries twice, because the first record after a pause finds the processor's caches cold. */
    private boolean isSlow(ByteBuffer record) throws GeneralSecurityException {
        long firstNanos = nanosOf(record, RECORD_BYTES);
        return Math.min(firstNanos, nanosOf(record, RECORD_BYTES)) > FAST_NANOS;
    }

    /** Encrypts and decrypts one record in place, as TLS does. */
    private long nanosOf(ByteBuffer record, int bytes) throws GeneralSecurityException {
        long startNanos = System.nanoTime();
        GCMParameterSpec parameters = new GCMParameterSpec(128, ByteBuffer.allocate(12).putLong(nonce++).array());
        int length = bytes;
        for (int mode : new int[] {Cipher.ENCRYPT_MODE, Cipher.DECRYPT_MODE}) {
            cipher.init(mode, key, parameters);
            cipher.updateAAD(new byte[5]);
            length = cipher.doFinal(record.slice(0, length), record.clear());
        }
        return System.nanoTime() - startNanos;
    }
}
