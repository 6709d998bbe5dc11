package io.canvass.kv.node.maintenance.backup.archive;

import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.BufferUnderflowException;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import com.exceptionfactory.jagged.DecryptingChannelFactory;
import com.exceptionfactory.jagged.PayloadException;
import com.exceptionfactory.jagged.RecipientStanzaReader;
import com.exceptionfactory.jagged.RecipientStanzaWriter;
import com.exceptionfactory.jagged.UnsupportedRecipientStanzaException;
import com.exceptionfactory.jagged.framework.armor.ArmoredDecodingException;
import com.exceptionfactory.jagged.framework.armor.ArmoredDecryptingChannelFactory;
import com.exceptionfactory.jagged.framework.stream.StandardDecryptingChannelFactory;
import com.exceptionfactory.jagged.framework.stream.StandardEncryptingChannelFactory;
import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaReaderFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaWriterFactory;
import io.canvass.kv.node.support.files.TextFile;
import org.springframework.util.StreamUtils;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Streaming encryption in the <a href="https://age-encryption.org/v1">age format</a>, with X25519 keys. No message quotes a key. */
public final class Age {
    /** The most recipients of a backup, and the most keys in an identity file. */
    public static final int MAX_KEYS = 100;

    /** How many of a file's first bytes {@link #isEncrypted} needs. */
    public static final int START_BYTES = 19;

    private static final String BINARY = "age-encryption.org/";
    private static final String ARMOR = "-----BEGIN AGE";
    /** A post-quantum key, or one of a plugin. The group is its type, which is not secret. */
    private static final Pattern OTHER_KEY =
            Pattern.compile("(AGE-(?:SECRET-KEY|PLUGIN)-[A-Z0-9.+_-]{1,40})-1[A-Z0-9]+");
    private static final String DAMAGED = "The encrypted backup is cut short or damaged.";
    private static final String USE_AGE = "pipe the backup through 'age --decrypt', and pass '-'.";

    private Age() {}

    /**
     * @param recipient the public key, which encrypts
     * @param identity the secret key, which decrypts
     */
    public record Key(String recipient, String identity) {
        /** The content of an identity file, as {@code age-keygen} writes it. */
        public String fileText() {
            return "# public key: " + recipient + "\n" + identity + "\n";
        }

        @Override
        public String toString() {
            return recipient;
        }
    }

    public static Key newKey() {
        try {
            KeyPair pair = new X25519KeyPairGenerator().generateKeyPair();
            return new Key(new String(pair.getPublic().getEncoded(), UTF_8), new String(pair.getPrivate().getEncoded(), UTF_8));
        } catch (GeneralSecurityException e) {
            throw new AssertionError("X25519 is not available", e);
        }
    }

    public static boolean isRecipient(String text) {
        try {
            X25519RecipientStanzaWriterFactory.newRecipientStanzaWriter(text);
            return true;
        } catch (GeneralSecurityException | RuntimeException _) {
            return false;
        }
    }

    private static boolean isIdentity(String text) {
        try {
            X25519RecipientStanzaReaderFactory.newRecipientStanzaReader(text);
            return true;
        } catch (GeneralSecurityException | RuntimeException _) {
            return false;
        }
    }

    /** Reads a file with one secret key per line, and comments. It may also have keys of types that only age reads. */
    public static List<String> identities(Path file) throws IOException {
        List<String> keys;
        try {
            keys = TextFile.read(file).lines().filter(line -> !line.isEmpty() && !line.startsWith("#")).toList();
        } catch (IOException e) {
            throw new IOException("The identity file " + file + " cannot be read: " + TextFile.reason(e) + ".", e);
        }
        if (keys.isEmpty() || keys.size() > MAX_KEYS
                || !keys.stream().allMatch(key -> isIdentity(key) || OTHER_KEY.matcher(key).matches())) {
            throw new IOException("The identity file " + file + " must hold 1 to " + MAX_KEYS + " intact keys that begin with"
                    + " AGE-SECRET-KEY-1, one per line. Use the file from 'kvctl snapshot keygen' or age-keygen."
                    + " For an SSH key or an encrypted identity file, " + USE_AGE);
        }
        return keys;
    }

    /** Closing the result writes the last chunk, and leaves {@code target} open. */
    static OutputStream encrypt(OutputStream target, List<String> recipients) throws IOException {
        try {
            List<RecipientStanzaWriter> writers = new ArrayList<>();
            for (String recipient : recipients) {
                writers.add(X25519RecipientStanzaWriterFactory.newRecipientStanzaWriter(recipient));
            }
            return Channels.newOutputStream(new StandardEncryptingChannelFactory()
                    .newEncryptingChannel(Channels.newChannel(StreamUtils.nonClosing(target)), writers));
        } catch (GeneralSecurityException e) {
            throw new IOException("The backup cannot be encrypted: " + e.getMessage(), e);
        }
    }

    /** Whether a file that begins with these bytes is age's, in binary or as text. */
    public static boolean isEncrypted(byte[] start) {
        String text = new String(start, UTF_8);
        return text.startsWith(BINARY) || text.startsWith(ARMOR);
    }

    /** The result returns only authenticated bytes. Closing it closes {@code source}. */
    static InputStream decrypt(InputStream source, List<String> identities) throws IOException {
        InputStream in = new BufferedInputStream(source);
        in.mark(ARMOR.length());
        DecryptingChannelFactory format = new String(in.readNBytes(ARMOR.length()), UTF_8).equals(ARMOR)
                ? new ArmoredDecryptingChannelFactory()
                : new StandardDecryptingChannelFactory();
        in.reset();
        try {
            return new BufferedInputStream(new Plain(Channels.newInputStream(
                    format.newDecryptingChannel(Channels.newChannel(in), List.of(anyOf(identities))))));
        } catch (UnsupportedRecipientStanzaException e) {
            throw new IOException(noKeyFits(identities), e);
        } catch (GeneralSecurityException | PayloadException | ArmoredDecodingException | BufferUnderflowException
                | IllegalArgumentException e) {
            throw new IOException(DAMAGED, e);
        }
    }

    /** With several readers, the library would report a damaged header as a wrong key. */
    private static RecipientStanzaReader anyOf(List<String> identities) {
        return stanzas -> {
            for (String identity : identities.stream().filter(Age::isIdentity).toList()) {
                try {
                    return X25519RecipientStanzaReaderFactory.newRecipientStanzaReader(identity).getFileKey(stanzas);
                } catch (UnsupportedRecipientStanzaException _) {
                    // The next key may fit.
                }
            }
            throw new UnsupportedRecipientStanzaException("No key fits");
        };
    }

    private static String noKeyFits(List<String> identities) {
        String skipped = identities.stream().map(OTHER_KEY::matcher).filter(Matcher::matches).map(key -> key.group(1))
                .distinct()
                .collect(Collectors.joining(", "));
        return "No key in the identity file decrypts this backup. Use the key for which it was encrypted."
                + (skipped.isEmpty() ? "" : " Keys of the type " + skipped + " were skipped. For them, " + USE_AGE);
    }

    /** Replaces the library's message, which names a cipher's counter. */
    private static final class Plain extends FilterInputStream {
        Plain(InputStream in) {
            super(in);
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            try {
                return in.read(bytes, offset, length);
            } catch (PayloadException | ArmoredDecodingException e) {
                throw new IOException(DAMAGED, e);
            }
        }
    }
}
