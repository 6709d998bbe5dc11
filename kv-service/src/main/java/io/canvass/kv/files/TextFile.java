package io.canvass.kv.files;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Collectors;

/** Reads the text files of users, in UTF-8 or in the UTF-16 and UTF-32 that Windows programs write. */
public final class TextFile {
    public static final int MAX_BYTES = 4 << 20;

    /** One of the ways to read a user's file. */
    public interface Reading<T> {
        T read(Path file) throws IOException;
    }

    private TextFile() {}

    /** Returns the text without a byte order mark or white space around it and its lines, which are separated by {@code \n}. */
    public static String read(Path file) throws IOException {
        return readExact(file).replace("\ufeff", "").lines().map(String::strip).collect(Collectors.joining("\n")).strip();
    }

    /** Returns the text of at most 4 MiB without its byte order mark. Lines keep their spaces, and end with {@code \n}. */
    public static String readExact(Path file) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(MAX_BYTES + 1);
        }
        if (bytes.length > MAX_BYTES) {
            throw new IOException("it has more than " + MAX_BYTES + " bytes");
        }
        return reader(new ByteArrayInputStream(bytes)).readAllAsString().replace("\r\n", "\n").replace('\r', '\n');
    }

    /** Returns the file's only line, which must have the form {@code USER:PASSWORD}. */
    public static String readLogin(Path file) throws IOException {
        String line = read(file);
        if (!line.matches("[^:\\p{Cc}]+:\\P{Cc}+")) {
            throw new IOException("a proxy's credentials must be the one line USER:PASSWORD");
        }
        return line;
    }

    /** Decodes a stream of any length, and skips its byte order mark. Invalid bytes cause a {@link CharacterCodingException}. */
    public static Reader reader(InputStream in) throws IOException {
        PushbackInputStream bytes = new PushbackInputStream(in, Integer.BYTES);
        byte[] first = bytes.readNBytes(Integer.BYTES);
        bytes.unread(first);
        Reader text = new BufferedReader(new InputStreamReader(bytes, charset(first).newDecoder()));
        text.mark(1);
        if (text.read() != '\ufeff') {
            text.reset();
        }
        return text;
    }

    /** Why a file could not be read or written, for a message that names the file. */
    public static String reason(IOException failure) {
        return switch (failure) {
            case NoSuchFileException _ -> "no such file or directory";
            case AccessDeniedException _ -> "permission denied";
            case FileAlreadyExistsException _ -> "it already exists";
            case CharacterCodingException _ -> "it is not valid UTF-8 or UTF-16";
            default -> Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        };
    }

    private static Charset charset(byte[] bytes) {
        if (bytes.length < 2) {
            return StandardCharsets.UTF_8;
        }
        if (bytes[0] == 0 || bytes[0] == (byte) 0xfe) {
            return bytes[1] == 0 ? StandardCharsets.UTF_32BE : StandardCharsets.UTF_16BE;
        }
        if (bytes[1] == 0 || bytes[0] == (byte) 0xff) {
            return bytes.length == Integer.BYTES && bytes[2] == 0 && bytes[3] == 0 ? StandardCharsets.UTF_32LE : StandardCharsets.UTF_16LE;
        }
        return StandardCharsets.UTF_8;
    }
}
