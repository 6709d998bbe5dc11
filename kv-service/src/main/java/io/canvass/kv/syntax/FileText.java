package io.canvass.kv.syntax;

import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32BE;
import static java.nio.charset.StandardCharsets.UTF_32LE;
import static java.nio.charset.StandardCharsets.UTF_8;

/** Decodes a file as the Spring Boot starter's {@code Location} does. The stored bytes are never converted. */
public final class FileText {
    /** UTF-32 comes first, because its little-endian byte order mark begins with that of UTF-16. */
    private static final List<Charset> MARKED = List.of(UTF_32LE, UTF_32BE, UTF_8, UTF_16LE, UTF_16BE);

    private FileText() {}

    public enum Format {
        YAML, JSON, PROPERTIES, OTHER;

        public static Format of(String name) {
            int dot = name.lastIndexOf('.');
            return switch (dot < 0 ? "" : name.substring(dot + 1).toLowerCase(Locale.ROOT)) {
                case "yaml", "yml" -> YAML;
                case "json" -> JSON;
                case "properties" -> PROPERTIES;
                default -> OTHER;
            };
        }
    }

    /** Invalid bytes become U+FFFD. */
    public static String decode(Format format, byte[] content) {
        for (Charset charset : MARKED) {
            ByteBuffer mark = charset.encode("\ufeff");
            int length = mark.remaining();
            if (content.length >= length && ByteBuffer.wrap(content, 0, length).equals(mark)) {
                return new String(content, length, content.length - length, charset);
            }
        }
        if (format != Format.OTHER && content.length >= 2 && (content[0] == 0) != (content[1] == 0)) {
            return new String(content, content[0] == 0 ? UTF_16BE : UTF_16LE);
        }
        boolean legacy = format == Format.PROPERTIES && !isUtf8(content);
        return new String(content, legacy ? Charset.forName("windows-1252") : UTF_8);
    }

    static boolean isUtf8(byte[] content) {
        return Arrays.equals(new String(content, UTF_8).getBytes(UTF_8), content);
    }
}
