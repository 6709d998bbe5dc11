package io.canvass.kv.node.support.syntax;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Locale;
import java.util.Optional;

import io.canvass.kv.node.support.files.TextFile;

/** Decodes a file as the Spring Boot starter's {@code Location} does. The stored bytes are never converted. */
public final class FileText {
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

    /** Empty if the content is not valid text. */
    public static Optional<String> decode(byte[] content) {
        try {
            return Optional.of(TextFile.reader(new ByteArrayInputStream(content)).readAllAsString());
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
