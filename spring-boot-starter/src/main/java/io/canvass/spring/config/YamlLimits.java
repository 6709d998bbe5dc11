package io.canvass.spring.config;

import java.io.StringReader;
import java.util.Optional;
import java.util.Set;

import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/** Measures a YAML file before Spring Boot's loader reads it. That loader expands aliases without a limit. */
final class YamlLimits {
    private static final int MAX_DEPTH = 50;
    /** The characters that a list index adds to a property's name, roughly. */
    private static final int INDEX_CHARS = 4;
    private static final Set<Tag> NOT_TEXT = Set.of(Tag.BOOL, Tag.INT, Tag.FLOAT, Tag.NULL);

    private final Location file;
    private long values;
    private long chars;
    private Optional<Node> unquotedName = Optional.empty();

    private YamlLimits(Location file) {
        this.file = file;
    }

    /** Returns what to report if the loader then fails without a place: a name in a list that is not text. */
    static Optional<InvalidConfigException> check(Location file, String text) {
        LoaderOptions options = new LoaderOptions();
        options.setMaxAliasesForCollections(Integer.MAX_VALUE);
        YamlLimits limits = new YamlLimits(file);
        for (Node document : new Yaml(options).composeAll(new StringReader(text))) {
            if (!(document instanceof MappingNode) && !(document instanceof ScalarNode scalar && scalar.getValue().isEmpty())) {
                throw limits.refusal(document, "has a document that does not consist of \"name: value\" entries");
            }
            limits.measure(document, 0, 0, false);
        }
        return limits.unquotedName
                .map(name -> limits.refusal(name, "has a name such as on, 1 or null that needs quotes"));
    }

    private void measure(Node node, int depth, long nameChars, boolean inList) {
        if (depth > MAX_DEPTH) {
            throw refusal(node, "is nested more than " + MAX_DEPTH + " levels deep, or has an alias that contains itself");
        }
        if (node instanceof MappingNode mapping && !mapping.getValue().isEmpty()) {
            for (NodeTuple entry : mapping.getValue()) {
                if (!(entry.getKeyNode() instanceof ScalarNode name)) {
                    throw refusal(entry.getKeyNode(), "has a name that is a list or a map");
                }
                checkSpaces(name);
                if (inList && NOT_TEXT.contains(name.getTag())) {
                    unquotedName = unquotedName.or(() -> Optional.of(name));
                }
                measure(entry.getValueNode(), depth + 1, nameChars + name.getValue().length() + 1, inList);
            }
        } else if (node instanceof SequenceNode list && !list.getValue().isEmpty()) {
            list.getValue().forEach(element -> measure(element, depth + 1, nameChars + INDEX_CHARS, true));
        } else {
            chars += nameChars + (node instanceof ScalarNode scalar ? scalar.getValue().length() : 0);
            ConfigFile.checkExpansion(file, ++values, chars);
            checkSpaces(node);
        }
    }

    /** Text that was copied from a web page. YAML would read the name and the value as one string. */
    private void checkSpaces(Node node) {
        if (node instanceof ScalarNode scalar && scalar.isPlain() && scalar.getValue().contains(":\u00A0")) {
            throw refusal(node, "has a no-break space after a colon");
        }
    }

    private InvalidConfigException refusal(Node node, String reason) {
        return new InvalidConfigException(file, reason + ", in line " + (node.getStartMark().getLine() + 1));
    }
}
