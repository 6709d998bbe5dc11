package io.canvass.kv.tools.cli;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Keeps the bytes of command-line arguments. The JVM decodes them by the locale, and replaces what does not fit: without a
 * locale, that is all but ASCII. Such an argument is read again from the operating system. Each of its bytes above 127 is
 * then held as an unpaired surrogate, as in <a href="https://peps.python.org/pep-0383/">PEP 383</a>.
 */
public final class Arguments {
    public static final String SET_LOCALE = "Use UTF-8, and set a locale such as LC_ALL=C.UTF-8.";
    public static final char REPLACEMENT = '\ufffd';

    /** The JVM's charset for arguments, file names and the environment. */
    private static final Charset NATIVE = Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"), StandardCharsets.UTF_8);
    private static final int ESCAPE = 0xdc00;

    private Arguments() {}

    /**
     * @param decoded the arguments of {@code main}
     * @throws ToolException if bytes were replaced and cannot be read again
     */
    public static String[] restore(String... decoded) {
        if (Arrays.stream(decoded).allMatch(argument -> argument.indexOf(REPLACEMENT) < 0)) {
            return decoded;
        }
        List<String> raw = commandLine();
        String[] restored = decoded.clone();
        for (int i = 0; i < decoded.length; i++) {
            if (decoded[i].indexOf(REPLACEMENT) >= 0) {
                int at = raw.size() - decoded.length + i;
                if (at < 0 || !new String(raw.get(at).getBytes(StandardCharsets.ISO_8859_1), NATIVE).equals(decoded[i])) {
                    throw new ToolException(ExitStatus.USAGE, "Argument " + (i + 1) + " is not valid " + NATIVE
                            + ". Nothing was done. " + SET_LOCALE);
                }
                restored[i] = escape(raw.get(at));
            }
        }
        return restored;
    }

    /** The words that started this process, with one char for each byte. Only Linux provides them. */
    private static List<String> commandLine() {
        try {
            List<String> words = List.of(Files.readString(Path.of("/proc/self/cmdline"), StandardCharsets.ISO_8859_1).split("\0", -1));
            return words.subList(0, words.size() - 1);
        } catch (IOException _) {
            return List.of();
        }
    }

    private static String escape(String raw) {
        StringBuilder escaped = new StringBuilder();
        raw.chars().forEach(c -> escaped.append((char) (c < 0x80 ? c : ESCAPE + c)));
        return escaped.toString();
    }

    /** Whether the JVM can pass the argument on to the operating system. */
    public static boolean isNative(String argument) {
        return NATIVE.newEncoder().canEncode(argument);
    }

    /** The bytes that the user gave. */
    public static byte[] bytes(String argument) {
        return isNative(argument) ? argument.getBytes(NATIVE) : unescape(argument);
    }

    /** @throws ToolException if the bytes that the user gave are not UTF-8 */
    public static String text(String label, String argument) {
        return utf8(bytes(argument)).orElseThrow(() -> new ToolException(ExitStatus.USAGE, label + " is not valid UTF-8. Nothing was done."));
    }

    public static Optional<String> utf8(byte[] bytes) {
        try {
            return Optional.of(StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
        } catch (CharacterCodingException _) {
            return Optional.empty();
        }
    }

    /** Makes the arguments that a message quotes readable. */
    static String printable(String message) {
        return message.codePoints().anyMatch(Arguments::isEscape) ? new String(unescape(message), StandardCharsets.UTF_8) : message;
    }

    private static byte[] unescape(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        text.codePoints().forEach(c -> bytes.writeBytes(
                isEscape(c) ? new byte[] {(byte) (c - ESCAPE)} : Character.toString(c).getBytes(StandardCharsets.UTF_8)));
        return bytes.toByteArray();
    }

    private static boolean isEscape(int codePoint) {
        return codePoint >= ESCAPE + 0x80 && codePoint <= ESCAPE + 0xff;
    }
}
