package io.canvass.kv.node.support.syntax;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

import io.canvass.kv.node.support.syntax.FileText.Format;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.CollectionEndEvent;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.NodeEvent;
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
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;

/**
 * Checks one file. The warnings have the loaders and limits of the Spring Boot starter's {@code ConfigFile} and
 * {@code YamlLimits}, so change them together. No message quotes a value, which could be a secret.
 */
public final class SyntaxCheck {
    /** The same as the JSON parser's limit. */
    private static final int MAX_PARSED_DEPTH = 500;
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
            Pattern.compile("(?ms)^[ \\t\\f]*+[#!][^\\r\\n]*|\\\\(?:(u(?!\\p{XDigit}{4}))|.)");
    private static final Pattern QUOTED_CIPHER = Pattern.compile("['\"]\\{cipher}");
    /** What the starter's {@code Document} refuses, in lower case and without dashes and underscores. */
    private static final Pattern DIRECTIVE = Pattern.compile(
            "spring\\.(?!config\\.(activate\\.on(profile|cloudplatform)\\b|import(\\[\\d+])?$))"
                    + "(config|profiles|main\\.cloudplatform)\\b");

    private final String text;
    private long values;
    private long chars;
    /** The first name in a list that is not text. Spring Boot's loader fails on it without a place. */
    private @Nullable Mark unquotedName;

    /** The line and the column are counted from 1, and are 0 if they are unknown. */
    public record Finding(int line, int column, String reason) {
        @Override
        public String toString() {
            return (line == 0 ? "" : "line " + line + (column == 0 ? "" : ", column " + column) + ": ") + reason;
        }
    }

    private SyntaxCheck(String text) {
        this.text = text;
    }

    /** Why the file does not parse. JSON may have comments and trailing commas. */
    public static Optional<Finding> error(Format format, byte[] content) {
        Optional<String> text = format == Format.OTHER ? Optional.of("") : FileText.decode(content);
        SyntaxCheck check = new SyntaxCheck(
                text.orElseGet(() -> new String(content, StandardCharsets.UTF_8).replace('\ufffd', '\0')));
        return find("", () -> {
            check.refuseAt(check.text.indexOf('\0'), "invalid UTF-8 or a NUL character. Save the file as UTF-8");
            switch (format) {
                case YAML -> check.parseYaml();
                case JSON -> check.parseJson("unexpected text or end of the file", JsonMapper.shared().reader()
                        .with(JsonReadFeature.ALLOW_JAVA_COMMENTS).with(JsonReadFeature.ALLOW_TRAILING_COMMA));
                case PROPERTIES -> ESCAPE.matcher(check.text).results().forEach(escape -> check.refuseAt(
                        escape.start(1), "\\u needs four hexadecimal digits. Write a backslash as \\\\"));
                case OTHER -> {}
            }
        });
    }

    /** Why some programs would refuse a file that has no {@link #error}. */
    public static Optional<Finding> warning(Format format, byte[] content) {
        SyntaxCheck check = new SyntaxCheck(format == Format.OTHER ? "" : FileText.decode(content).orElseThrow());
        return switch (format) {
            case YAML, PROPERTIES -> find("Spring Boot cannot import this file: ", () -> check.load(format));
            case JSON -> find("strict JSON does not allow ", () -> check.parseJson(
                    "a comment, a trailing comma or a repeated name",
                    JsonMapper.shared().reader().with(StreamReadFeature.STRICT_DUPLICATE_DETECTION)));
            case OTHER -> Optional.empty();
        };
    }

    private static Optional<Finding> find(String introduction, Runnable check) {
        try {
            check.run();
            return Optional.empty();
        } catch (InvalidFileException e) {
            return Optional.of(new Finding(e.finding.line(), e.finding.column(), introduction + e.finding.reason()));
        }
    }

    private void refuseAt(int index, String problem) {
        if (index >= 0) {
            throw new InvalidFileException((int) (text.substring(0, index) + ".").lines().count(), 0, problem);
        }
    }

    private void parseJson(String problem, ObjectReader reader) {
        try (JsonParser parser = reader.createParser(text)) {
            try {
                refuseAt(parser.nextToken() == null ? 0 : -1, "the file has no JSON value");
                parser.skipChildren().finishToken();
                if (parser.nextToken() != null) {
                    throw new InvalidFileException(parser.currentTokenLocation().getLineNr(), 0, "a second JSON value");
                }
            } catch (JacksonException e) {
                TokenStreamLocation place = e.getLocation() == null ? parser.currentLocation() : e.getLocation();
                throw new InvalidFileException(place.getLineNr(), place.getColumnNr(), problem);
            }
        }
    }

    /** Builds no values, so any tag and any kind of document pass. */
    private void parseYaml() {
        Set<String> anchors = new HashSet<>();
        int depth = 0;
        Mark last = null;
        try {
            for (Event event : yaml().parse(new StringReader(text))) {
                last = event.getStartMark();
                depth += event instanceof CollectionStartEvent ? 1 : event instanceof CollectionEndEvent ? -1 : 0;
                require(depth <= MAX_PARSED_DEPTH, last, "more than " + MAX_PARSED_DEPTH + " levels");
                if (event.is(Event.ID.DocumentStart)) {
                    anchors = new HashSet<>();
                } else if (event instanceof NodeEvent node && anchors.add(node.getAnchor())) {
                    require(!event.is(Event.ID.Alias), last, "found undefined alias");
                }
            }
        } catch (MarkedYAMLException e) {
            throw describe(e);
        } catch (ReaderException e) {
            refuseAt(Math.max(0, text.indexOf(e.getCodePoint())), "a character that YAML does not allow");
        } catch (YAMLException | IllegalArgumentException | IndexOutOfBoundsException _) {
            throw new InvalidFileException(last, "the parser cannot read what follows");
        }
    }

    private static Yaml yaml() {
        LoaderOptions options = new LoaderOptions();
        options.setMaxAliasesForCollections(Integer.MAX_VALUE);
        options.setCodePointLimit(Integer.MAX_VALUE);
        return new Yaml(options);
    }

    private static InvalidFileException describe(MarkedYAMLException failure) {
        Mark place = failure.getProblemMark();
        Mark start = failure.getContextMark();
        // A password that begins with * or ! is read as an alias or a tag.
        String problem = String.valueOf(failure.getProblem())
                .replaceFirst("(?s)\\b(alias|tag|duplicate key|but found:)\\s.*", "$1");
        boolean unclosed = start != null && place != null && start.getLine() != place.getLine()
                && String.valueOf(failure.getContext()).matches(".*(quoted|flow|simple key).*");
        return new InvalidFileException(place,
                problem + (unclosed ? " (" + failure.getContext() + " from line " + (start.getLine() + 1) + ")" : ""));
    }

    private void load(Format format) {
        require(text.length() <= MAX_CHARS, null, "it has more than " + MAX_CHARS + " characters");
        ByteArrayResource file = new ByteArrayResource(text.getBytes(StandardCharsets.UTF_8));
        try {
            if (format == Format.YAML) {
                refuseAt(text.indexOf('\ufffd'), "the character U+FFFD");
                for (Node document : yaml().composeAll(new StringReader(text))) {
                    boolean empty = document instanceof ScalarNode scalar && scalar.getValue().isEmpty();
                    require(empty || document instanceof MappingNode, document.getStartMark(),
                            "the document does not consist of 'name: value' entries");
                    measure(document, 0, 0, false);
                }
                requireImportable(new YamlPropertySourceLoader().load("file", file));
            } else {
                // The loader repeats the name for each element of a list that is written as name[]=a,b,c.
                requireExpansion(0, text.replaceAll("\\\\(\r\n|\r|\n)", "").lines().mapToLong(
                        line -> Math.max(0, line.indexOf("[]")) * line.chars().filter(c -> c == ',').count()).sum());
                requireImportable(new PropertiesPropertySourceLoader().load("file", file));
            }
        } catch (InvalidFileException e) {
            throw e;
        } catch (MarkedYAMLException e) {
            throw describe(e);
        } catch (IOException | RuntimeException e) {
            require(!String.valueOf(e.getMessage()).startsWith("Nesting"), null, "more than " + MAX_DEPTH + " levels");
            throw new InvalidFileException(unquotedName, unquotedName == null
                    ? "a value does not fit its type" : "a name such as on, 1 or null needs quotes");
        }
    }

    /** Spring Boot's loader would expand aliases without a limit. */
    private void measure(Node node, int depth, long nameChars, boolean inList) {
        require(depth <= MAX_DEPTH, node.getStartMark(), "too many levels, or an alias that contains itself");
        if (node instanceof MappingNode mapping && !mapping.getValue().isEmpty()) {
            for (NodeTuple entry : mapping.getValue()) {
                Node name = entry.getKeyNode();
                require(name instanceof ScalarNode, name.getStartMark(), "a name is a list or a map");
                if (unquotedName == null && inList && NOT_TEXT.contains(name.getTag())) {
                    unquotedName = name.getStartMark();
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
    private static int length(Node node) {
        boolean copied = node instanceof ScalarNode scalar && scalar.isPlain() && scalar.getValue().contains(":\u00a0");
        require(!copied, node.getStartMark(), "a no-break space after a colon");
        return node instanceof ScalarNode scalar ? scalar.getValue().length() : 0;
    }

    private static void requireImportable(List<PropertySource<?>> documents) {
        require(documents.size() <= MAX_DOCUMENTS, null, "it has more than " + MAX_DOCUMENTS + " documents");
        for (PropertySource<?> document : documents) {
            require(!document.containsProperty("spring.profiles") && !document.containsProperty("spring.profiles[0]"),
                    null, "it has the property spring.profiles. Use spring.config.activate.on-profile");
            for (String name : ((MapPropertySource) document).getPropertyNames()) {
                if (DIRECTIVE.matcher(name.toLowerCase(Locale.ROOT).replace("-", "").replace("_", "")).lookingAt()) {
                    throw refusal(document, name, "cannot take effect from the store. Move it to a local file");
                }
                if (QUOTED_CIPHER.matcher(String.valueOf(document.getProperty(name))).lookingAt()) {
                    throw refusal(document, name, "has a {cipher} value in quotes. Remove them"
                            + " (only YAML needs a pair)");
                }
            }
        }
        requireExpansion(documents.stream().mapToLong(one -> ((MapPropertySource) one).getSource().size()).sum(), 0);
    }

    private static InvalidFileException refusal(PropertySource<?> document, String name, String problem) {
        TextResourceOrigin.Location place = OriginLookup.getOrigin(document, name) instanceof TextResourceOrigin origin
                ? origin.getLocation() : null;
        return new InvalidFileException(
                place == null ? 0 : place.getLine() + 1, 0, name.replaceAll("\\p{C}", "?") + " " + problem);
    }

    private static void requireExpansion(long values, long chars) {
        require(values <= MAX_VALUES && chars <= MAX_EXPANDED_CHARS, null,
                "it expands to more than " + MAX_VALUES + " values or " + MAX_EXPANDED_CHARS + " characters");
    }

    private static void require(boolean condition, @Nullable Mark place, String problem) {
        if (!condition) {
            throw new InvalidFileException(place, problem);
        }
    }

    private static final class InvalidFileException extends RuntimeException {
        private static final long serialVersionUID = 1L;
        private final transient Finding finding;

        InvalidFileException(@Nullable Mark place, String problem) {
            this(place == null ? 0 : place.getLine() + 1, place == null ? 0 : place.getColumn() + 1, problem);
        }

        InvalidFileException(int line, int column, String problem) {
            finding = new Finding(line, column, problem);
        }
    }
}
