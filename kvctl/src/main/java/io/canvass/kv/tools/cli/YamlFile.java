package io.canvass.kv.tools.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

import io.canvass.kv.node.support.files.TextFile;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.AbstractConstruct;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;
import org.yaml.snakeyaml.resolver.Resolver;

/** Reads and writes the small YAML files of kvctl. */
public final class YamlFile {
    private static final Tag FLAG = new Tag("!flag");

    private YamlFile() {}

    /** An unquoted true or false, as it was written. Only the caller knows whether it is a name or a boolean. */
    public record Flag(String text) {
        @Override
        public String toString() {
            return text;
        }
    }

    /**
     * Returns the file's mapping, which contains maps, lists and strings. Scalars such as {@code no} and {@code 010} stay text,
     * and a missing value is an empty string.
     *
     * @throws IOException also if the file is not one YAML mapping, or repeats a name
     */
    public static Map<String, Object> read(Path file) throws IOException {
        return read(file, new TextOnly());
    }

    /**
     * Like {@link #read(Path)}, but a missing value, {@code ~} and {@code null} are null, for files in which "" has a
     * meaning. A boolean with capitals is a {@link Flag}.
     */
    public static Map<String, Object> readWithNulls(Path file) throws IOException {
        Resolver resolver = new TextOnly();
        resolver.addImplicitResolver(Tag.NULL, Resolver.NULL, "~nN\0");
        resolver.addImplicitResolver(Tag.NULL, Resolver.EMPTY, null);
        resolver.addImplicitResolver(FLAG, Pattern.compile("True|TRUE|False|FALSE"), "TF");
        return read(file, resolver);
    }

    private static Map<String, Object> read(Path file, Resolver resolver) throws IOException {
        LoaderOptions options = new LoaderOptions();
        options.setAllowDuplicateKeys(false);
        options.setCodePointLimit(TextFile.MAX_BYTES);
        DumperOptions unused = new DumperOptions();
        Object document;
        try {
            document = new Yaml(new WithFlags(options), new Representer(unused), unused, options, resolver)
                    .load(TextFile.readExact(file));
        } catch (MarkedYAMLException e) {
            // The whole message quotes the line, which could contain a secret.
            throw new IOException("line " + (e.getProblemMark().getLine() + 1) + " is not valid YAML: " + Printable.text(e.getProblem()), e);
        } catch (YAMLException | IllegalArgumentException | ClassCastException e) {
            throw new IOException("it is not valid YAML: " + Printable.text(String.valueOf(e.getMessage())), e);
        }
        if (!(document instanceof Map<?, ?> mapping)) {
            throw new IOException(document == null ? "it is empty" : "it must consist of 'name: value' lines");
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        mapping.forEach((name, value) -> fields.put(String.valueOf(name), value));
        return fields;
    }

    /** Quotes whatever would not be read back as the same text. */
    public static String text(Map<String, ?> mapping) {
        DumperOptions options = new DumperOptions();
        options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        options.setNonPrintableStyle(DumperOptions.NonPrintableStyle.ESCAPE);
        options.setSplitLines(false);
        return new Yaml(options).dump(mapping);
    }

    private static final class WithFlags extends SafeConstructor {
        WithFlags(LoaderOptions options) {
            super(options);
            yamlConstructors.put(FLAG, new AbstractConstruct() {
                @Override
                public Object construct(Node node) {
                    return new Flag(((ScalarNode) node).getValue());
                }
            });
        }
    }

    private static final class TextOnly extends Resolver {
        @Override
        protected void addImplicitResolvers() {
            addImplicitResolver(Tag.MERGE, MERGE, "<");
        }
    }
}
