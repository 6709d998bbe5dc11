package io.canvass.kv.node.support.files;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Collectors;

import org.yaml.snakeyaml.reader.UnicodeReader;

/** Reads the text files of users, in UTF-8 or in UTF-16 with a byte order mark. */
public final class TextFile {
    public static final int MAX_BYTES = 4 << 20;
    private static final int LONGEST_MARK_BYTES = 3;

    /** One of the ways to read a user's file. */
    public interface Reading<T> {
        T read(Path file) throws IOException;
    }

    private TextFile() {}

    /**
     * Returns the text without white space around it and its lines, which are separated by {@code \n}. It has no byte
     * order mark, also if the file was joined from several.
     */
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

    /**
     * Decodes a stream of any length, and skips its byte order mark. Invalid bytes cause a
     * {@link CharacterCodingException}. So does NUL, because UTF-16 without a mark would otherwise pass as UTF-8.
     */
    public static UnicodeReader reader(InputStream in) throws IOException {
        // The library looks for the mark in one read, and a pipe or socket may deliver only a part of it.
        PushbackInputStream bytes = new PushbackInputStream(in, LONGEST_MARK_BYTES);
        bytes.unread(in.readNBytes(LONGEST_MARK_BYTES));
        return new UnicodeReader(bytes) {
            @Override
            public int read(char[] target, int offset, int length) throws IOException {
                int count = super.read(target, offset, length);
                for (int i = 0; i < count; i++) {
                    if (target[offset + i] == 0) {
                        throw new CharacterCodingException();
                    }
                }
                return count;
            }
        };
    }

    /** Why a file could not be read or written, for a message that names the file. */
    public static String reason(IOException failure) {
        return switch (failure) {
            case NoSuchFileException _ -> "no such file or directory";
            case AccessDeniedException _ -> "permission denied";
            case FileAlreadyExistsException _ -> "it already exists";
            case CharacterCodingException _ -> "it is not valid text. Save it as UTF-8";
            default -> Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        };
    }
}
