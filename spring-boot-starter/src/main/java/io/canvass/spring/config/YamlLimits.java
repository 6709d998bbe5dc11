package io.canvass.spring.config;

import java.io.StringReader;

import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/** Measures a YAML file before Spring Boot's loader reads it. That loader expands aliases without a limit. */
final class YamlLimits {
    private static final int MAX_DEPTH = 50;
    /** The characters that a list index adds to a property's name, roughly. */
    private static final int INDEX_CHARS = 4;

    private final Location file;
    private long values;
    private long chars;

    private YamlLimits(Location file) {
        this.file = file;
    }

    static void check(Location file, String text) {
        LoaderOptions options = new LoaderOptions();
        options.setMaxAliasesForCollections(Integer.MAX_VALUE);
        YamlLimits limits = new YamlLimits(file);
        for (Node document : new Yaml(options).composeAll(new StringReader(text))) {
            if (!(document instanceof MappingNode) && !(document instanceof ScalarNode scalar && scalar.getValue().isEmpty())) {
                throw limits.refusal(document, "has a document that does not consist of \"name: value\" entries");
            }
            limits.measure(document, 0, 0);
        }
    }

    private void measure(Node node, int depth, long nameChars) {
        if (depth > MAX_DEPTH) {
            throw refusal(node, "is nested more than " + MAX_DEPTH + " levels deep, or has an alias that contains itself");
        }
        if (node instanceof MappingNode mapping && !mapping.getValue().isEmpty()) {
            for (NodeTuple entry : mapping.getValue()) {
                if (!(entry.getKeyNode() instanceof ScalarNode name)) {
                    throw refusal(entry.getKeyNode(), "has a name that is a list or a map");
                }
                checkSpaces(name);
                measure(entry.getValueNode(), depth + 1, nameChars + name.getValue().length() + 1);
            }
        } else if (node instanceof SequenceNode list && !list.getValue().isEmpty()) {
            list.getValue().forEach(element -> measure(element, depth + 1, nameChars + INDEX_CHARS));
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
