package io.canvass.kv.tools.folder;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.canvass.kv.tools.cli.Arguments;
import io.canvass.kv.tools.folder.FileText.Format;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.reader.ReaderException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.databind.json.JsonMapper;

/**
 * Checks one file. YAML and properties have the loaders and limits of the Spring Boot starter's {@code ConfigFile} and
 * {@code YamlLimits}, so change them together. No message quotes a value, which could be a secret.
 */
final class SyntaxCheck {
    private static final int MAX_CHARS = 1 << 20;
    private static final int MAX_DOCUMENTS = 1000;
    private static final int MAX_VALUES = 50_000;
    private static final int MAX_EXPANDED_CHARS = 8 << 20;
    private static final int MAX_DEPTH = 50;
    /** The characters that a list index adds to a property's name, roughly. */
    private static final int INDEX_CHARS = 4;
    private static final Set<Tag> NOT_TEXT = Set.of(Tag.BOOL, Tag.INT, Tag.FLOAT, Tag.NULL);
    /** Matches comments and valid escapes too, in order to skip them. */
    private static final Pattern ESCAPE =
            Pattern.compile("(?ms)^[ \\t]*+[#!][^\\r\\n]*|\\\\(?:(u(?!\\p{XDigit}{4}))|.)");

    private final String text;
    private long values;
    private long chars;
    /** The first name in a list that is not text. Spring Boot's loader fails on it without a place. */
    private Optional<Node> unquotedName = Optional.empty();

    private SyntaxCheck(String text) {
        this.text = text;
    }

    /** What is wrong with the file, and where. A file of another format has no problem. */
    static Optional<String> problem(String name, byte[] content) {
        Format format = Format.of(name);
        if (format == Format.OTHER) {
            return Optional.empty();
        }
        SyntaxCheck check = new SyntaxCheck(FileText.decode(format, content));
        try {
            check.refuse('\0', "a NUL character. Save the file as UTF-8");
            if (format == Format.YAML || (format == Format.JSON && Arguments.utf8(content).isEmpty())) {
                check.refuse(Arguments.REPLACEMENT, "invalid UTF-8. Save the file as UTF-8");
            }
            if (format == Format.JSON) {
                check.json();
            } else {
                require(check.text.length() <= MAX_CHARS, "it has more than " + MAX_CHARS + " characters");
                requireImportable(format == Format.YAML ? check.yaml() : check.properties());
            }
            return Optional.empty();
        } catch (InvalidFileException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private void refuse(char character, String problem) throws InvalidFileException {
        if (text.indexOf(character) >= 0) {
            throw new InvalidFileException(lineOf(text.indexOf(character)) + ": " + problem);
        }
    }

    private String lineOf(int index) {
        return "line " + (text.substring(0, index) + ".").lines().count();
    }

    private static String lineOf(Node node) {
        return "line " + (node.getStartMark().getLine() + 1);
    }

    private void json() throws InvalidFileException {
        try (JsonParser parser =
                JsonMapper.shared().reader().with(StreamReadFeature.STRICT_DUPLICATE_DETECTION).createParser(text)) {
            try {
                require(parser.nextToken() != null, "line 1: the file has no JSON value");
                parser.skipChildren().finishToken();
                if (parser.nextToken() != null) {
                    throw new InvalidFileException(place(parser.currentTokenLocation()) + ": a second JSON value");
                }
            } catch (JacksonException e) {
                boolean duplicate = String.valueOf(e.getOriginalMessage()).startsWith("Duplicate");
                TokenStreamLocation location = e.getLocation() == null ? parser.currentLocation() : e.getLocation();
                throw new InvalidFileException(place(location) + (duplicate ? ": duplicate name" : ": invalid JSON"));
            }
        }
    }

    private static String place(TokenStreamLocation location) {
        return "line " + location.getLineNr() + ", column " + location.getColumnNr();
    }

    private List<PropertySource<?>> properties() throws InvalidFileException {
        // The loader repeats the name for each element of a list that is written as name[]=a,b,c.
        requireExpansion(0, text.replaceAll("\\\\(\r\n|\r|\n)", "").lines()
                .mapToLong(line -> Math.max(0, line.indexOf("[]")) * line.chars().filter(c -> c == ',').count())
                .sum());
        try {
            return new PropertiesPropertySourceLoader()
                    .load("file", new ByteArrayResource(text.getBytes(StandardCharsets.UTF_8)));
        } catch (IOException | RuntimeException _) {
            Matcher escape = ESCAPE.matcher(text);
            while (escape.find()) {
                if (escape.group(1) != null) {
                    throw new InvalidFileException(lineOf(escape.start())
                            + ": \\u needs four hexadecimal digits. Write a backslash as \\\\");
                }
            }
            throw new InvalidFileException("it is not a valid properties file");
        }
    }

    private List<PropertySource<?>> yaml() throws InvalidFileException {
        LoaderOptions options = new LoaderOptions();
        options.setMaxAliasesForCollections(Integer.MAX_VALUE);
        try {
            for (Node document : new Yaml(options).composeAll(new StringReader(text))) {
                boolean empty = document instanceof ScalarNode scalar && scalar.getValue().isEmpty();
                require(empty || document instanceof MappingNode, document,
                        "the document does not consist of 'name: value' entries");
                measure(document, 0, 0, false);
            }
            return new YamlPropertySourceLoader()
                    .load("file", new ByteArrayResource(text.getBytes(StandardCharsets.UTF_8)));
        } catch (MarkedYAMLException e) {
            throw new InvalidFileException(describe(e));
        } catch (ReaderException e) {
            throw new InvalidFileException(
                    lineOf(Math.max(0, text.indexOf(e.getCodePoint()))) + ": a character that YAML does not allow");
        } catch (IOException | RuntimeException e) {
            throw new InvalidFileException(String.valueOf(e.getMessage()).startsWith("Nesting Depth")
                    ? "it is nested more than " + MAX_DEPTH + " levels deep"
                    : unquotedName.map(name -> lineOf(name) + ": a name such as on, 1 or null needs quotes")
                            .orElse("a value does not fit its type"));
        }
    }

    private static String describe(MarkedYAMLException failure) {
        Mark place = failure.getProblemMark();
        Mark start = failure.getContextMark();
        // A password that begins with * or ! is read as an alias or a tag.
        String problem = String.valueOf(failure.getProblem()).replaceFirst("(?s)\\b(alias|tag|but found:)\\s.*", "$1");
        if (place == null) {
            return problem;
        }
        boolean unclosed = start != null && start.getLine() != place.getLine()
                && String.valueOf(failure.getContext()).matches(".*(quoted|flow|simple key).*");
        return "line " + (place.getLine() + 1) + ", column " + (place.getColumn() + 1) + ": " + problem
                + (unclosed ? " (" + failure.getContext() + " from line " + (start.getLine() + 1) + ")" : "");
    }

    /** Spring Boot's loader would expand aliases without a limit. */
    private void measure(Node node, int depth, long nameChars, boolean inList) throws InvalidFileException {
        require(depth <= MAX_DEPTH, node, "more than " + MAX_DEPTH + " levels, or an alias that contains itself");
        if (node instanceof MappingNode mapping && !mapping.getValue().isEmpty()) {
            for (NodeTuple entry : mapping.getValue()) {
                Node name = entry.getKeyNode();
                require(name instanceof ScalarNode, name, "a name is a list or a map");
                if (inList && NOT_TEXT.contains(name.getTag())) {
                    unquotedName = unquotedName.or(() -> Optional.of(name));
                }
                measure(entry.getValueNode(), depth + 1, nameChars + length(name) + 1, inList);
            }
        } else if (node instanceof SequenceNode list && !list.getValue().isEmpty()) {
            for (Node element : list.getValue()) {
                measure(element, depth + 1, nameChars + INDEX_CHARS, true);
            }
        } else {
            chars += nameChars + length(node);
            requireExpansion(++values, chars);
        }
    }

    /** Also refuses text that was copied from a web page. YAML would read its name and value as one string. */
    private static int length(Node node) throws InvalidFileException {
        if (!(node instanceof ScalarNode scalar)) {
            return 0;
        }
        require(!scalar.isPlain() || !scalar.getValue().contains(":\u00a0"), node, "a no-break space after a colon");
        return scalar.getValue().length();
    }

    private static void requireImportable(List<PropertySource<?>> documents) throws InvalidFileException {
        require(documents.size() <= MAX_DOCUMENTS, "it has more than " + MAX_DOCUMENTS + " documents");
        long count = 0;
        for (PropertySource<?> document : documents) {
            count += ((MapPropertySource) document).getSource().size();
            require(!document.containsProperty("spring.profiles") && !document.containsProperty("spring.profiles[0]"),
                    "it has the property spring.profiles. Use spring.config.activate.on-profile");
        }
        requireExpansion(count, 0);
    }

    private static void requireExpansion(long values, long chars) throws InvalidFileException {
        require(values <= MAX_VALUES && chars <= MAX_EXPANDED_CHARS,
                "it expands to more than " + MAX_VALUES + " values or " + MAX_EXPANDED_CHARS + " characters");
    }

    private static void require(boolean condition, Node node, String problem) throws InvalidFileException {
        if (!condition) {
            throw new InvalidFileException(lineOf(node) + ": " + problem);
        }
    }

    private static void require(boolean condition, String problem) throws InvalidFileException {
        if (!condition) {
            throw new InvalidFileException(problem);
        }
    }

    private static final class InvalidFileException extends Exception {
        private static final long serialVersionUID = 1L;

        InvalidFileException(String problem) {
            super(problem);
        }
    }
}
