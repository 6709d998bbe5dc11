package io.canvass.kv.tools.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.canvass.kv.node.support.files.TextFile;

/** The nodes of one cluster, and the names of the files with its credentials. An empty name means no file. */
public record Context(List<String> urls, String ca, String cert, String key, String tokenFile) {
    /** The name of the context's file in a folder. */
    public static final String FILE = "context.yaml";

    private static final List<String> FIELDS = List.of("url", "ca", "cert", "key", "token-file");

    /**
     * Reads a context's file. Its file names are relative to its folder, so that the folder can be moved.
     *
     * @throws ToolException if the file is unreadable or invalid
     */
    public static Context read(Path file) {
        try {
            Map<String, Object> fields = YamlFile.read(file);
            for (String name : fields.keySet()) {
                if (!FIELDS.contains(name)) {
                    throw new IOException("'" + Printable.text(name) + "' is not one of " + String.join(", ", FIELDS));
                }
            }
            List<String> urls = fields.get("url") instanceof List<?> list
                    ? list.stream().map(String::valueOf).toList()
                    : split(scalar(fields, "url"));
            if (urls.isEmpty()) {
                throw new IOException("it has no url");
            }
            return new Context(urls, scalar(fields, "ca"), scalar(fields, "cert"), scalar(fields, "key"), scalar(fields, "token-file"))
                    .in(file.toRealPath().resolveSibling(""));
        } catch (IOException e) {
            throw new ToolException(ExitStatus.USAGE, "The context " + file + " cannot be used: " + TextFile.reason(e) + ".");
        }
    }

    static List<String> split(String urls) {
        return urls.isBlank() ? List.of() : Arrays.stream(urls.split(",")).map(String::strip).toList();
    }

    private static String scalar(Map<String, Object> fields, String name) throws IOException {
        if (fields.getOrDefault(name, "") instanceof String text) {
            return text;
        }
        throw new IOException(name + " must be one line of text");
    }

    /** Resolves the file names against a folder. */
    public Context in(Path folder) {
        return new Context(urls, resolve(folder, ca), resolve(folder, cert), resolve(folder, key), resolve(folder, tokenFile));
    }

    private static String resolve(Path folder, String file) {
        return file.isEmpty() ? "" : folder.resolve(file).toString();
    }

    /** The fields of the file that are set. */
    public Map<String, Object> fields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("url", urls);
        fields.put("ca", ca);
        fields.put("cert", cert);
        fields.put("key", key);
        fields.put("token-file", tokenFile);
        fields.values().removeIf(""::equals);
        return fields;
    }

    /** The content of the file. */
    public String text() {
        return YamlFile.text(fields());
    }
}
