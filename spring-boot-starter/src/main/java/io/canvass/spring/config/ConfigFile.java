package io.canvass.spring.config;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.Resource;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.reader.ReaderException;

/** Reads the documents of a YAML or properties file with Spring Boot's loaders. */
final class ConfigFile {
    private static final int MAX_CHARS = 1 << 20;
    private static final int MAX_DOCUMENTS = 1000;
    private static final int MAX_VALUES = 50_000;
    private static final int MAX_EXPANDED_CHARS = 8 << 20;

    private ConfigFile() {}

    /** @throws InvalidConfigException if the file is malformed or too large */
    static List<Map<String, Object>> parse(Location file, String text) {
        if (text.startsWith(Location.NOT_TEXT) || (file.format() == Location.Format.YAML && text.contains("\uFFFD"))) {
            long line = text.split("[\0\uFFFD]", 2)[0].concat(".").lines().count();
            throw new InvalidConfigException(file, "is not valid UTF-8, in line " + line + ". Save it as UTF-8");
        }
        if (text.length() > MAX_CHARS) {
            throw new InvalidConfigException(file, "has more than " + MAX_CHARS + " characters");
        }
        try {
            List<Map<String, Object>> documents = (file.format() == Location.Format.YAML ? yaml(file, text) : properties(file, text))
                    .stream().map(document -> ((MapPropertySource) document).getSource()).toList();
            checkExpansion(file, documents.stream().mapToLong(Map::size).sum(), 0);
            if (documents.stream().anyMatch(values -> values.containsKey("spring.profiles") || values.containsKey("spring.profiles[0]"))) {
                throw new InvalidConfigException(file, "has the property spring.profiles. Use spring.config.activate.on-profile");
            }
            if (documents.size() > MAX_DOCUMENTS) {
                throw new InvalidConfigException(file, "has more than " + MAX_DOCUMENTS + " documents");
            }
            return documents;
        } catch (InvalidConfigException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            String problem = file.format() == Location.Format.YAML ? yamlProblem(e, text) : e.getMessage();
            throw new InvalidConfigException(file, "is malformed: " + problem);
        }
    }

    /** The parser's messages quote the file, which may contain secrets. Only those about its limits are safe. */
    private static String yamlProblem(Exception failure, String text) {
        if (failure instanceof ReaderException reader) {
            return "a character that YAML does not allow, in line "
                    + text.substring(0, text.indexOf(reader.getCodePoint()) + 1).lines().count();
        }
        if (failure instanceof MarkedYAMLException marked && marked.getProblemMark() != null) {
            return "invalid YAML in line " + (marked.getProblemMark().getLine() + 1) + ", column " + (marked.getProblemMark().getColumn() + 1);
        }
        String message = String.valueOf(failure.getMessage());
        return message.startsWith("Nesting Depth") || message.startsWith("Number of aliases") ? message : "a value does not fit its type";
    }

    static void checkExpansion(Location file, long values, long chars) {
        if (values > MAX_VALUES || chars > MAX_EXPANDED_CHARS) {
            throw new InvalidConfigException(
                    file, "expands to more than " + MAX_VALUES + " values or " + MAX_EXPANDED_CHARS + " characters");
        }
    }

    private static List<PropertySource<?>> yaml(Location file, String text) throws IOException {
        Optional<InvalidConfigException> unquotedName = YamlLimits.check(file, text);
        try {
            return new YamlPropertySourceLoader().load(file.toString(), resource(file, text));
        } catch (RuntimeException e) {
            throw e instanceof MarkedYAMLException || unquotedName.isEmpty() ? e : unquotedName.get();
        }
    }

    private static List<PropertySource<?>> properties(Location file, String text) throws IOException {
        // The loader repeats the name for each element of a list that is written as name[]=a,b,c.
        long listChars = text.replaceAll("\\\\(\r\n|\r|\n)", "").lines()
                .mapToLong(line -> Math.max(0, line.indexOf("[]")) * line.chars().filter(c -> c == ',').count())
                .sum();
        checkExpansion(file, 0, listChars);
        // The loader reads ISO 8859-1.
        StringBuilder ascii = new StringBuilder();
        boolean escaped = false;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            ascii.append(c < 128 ? String.valueOf(c) : (escaped ? "u" : "\\u") + HexFormat.of().toHexDigits(c));
            escaped = c == '\\' && !escaped;
        }
        return new PropertiesPropertySourceLoader().load(file.toString(), resource(file, ascii.toString()));
    }

    private static Resource resource(Location file, String text) {
        return new ByteArrayResource(text.getBytes(StandardCharsets.UTF_8)) {
            @Override
            public String getDescription() {
                return file.toString();
            }
        };
    }
}
