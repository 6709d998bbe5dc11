package io.canvass.kv.console;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.springframework.util.DigestUtils;

/** Finds the console's files on the class path. Each is read at its first request, and then kept. Thread-safe. */
final class ConsoleFiles {
    private static final String OWN = "/io/canvass/kv/console/ui/";
    private static final String LIT = "lib/lit-html/";
    /** The libraries that are one module, by WebJar, with that module's path. Each is served as lib/WEBJAR.js. */
    private static final Map<String, String> MODULES = Map.ofEntries(
            Map.entry("codemirror__commands", "dist/index.js"),
            Map.entry("codemirror__language", "dist/index.js"),
            Map.entry("codemirror__search", "dist/index.js"),
            Map.entry("codemirror__state", "dist/index.js"),
            Map.entry("codemirror__view", "dist/index.js"),
            Map.entry("crelt", "index.js"),
            Map.entry("diff", "lib/index.es6.js"),
            Map.entry("lezer__common", "dist/index.js"),
            Map.entry("lezer__highlight", "dist/index.js"),
            Map.entry("marijn__find-cluster-break", "src/index.js"),
            Map.entry("style-mod", "src/style-mod.js"),
            Map.entry("w3c-keyname", "index.js"));
    /** The libraries whose jar is from mvnpm, with their folder in it. */
    private static final Map<String, String> MVNPM =
            Map.of("codemirror__search", "at/codemirror/search", "diff", "diff", "lit-html", "lit-html");
    private static final Pattern MODULE = Pattern.compile("lib/([\\w-]+)\\.js");
    private static final Pattern PACKAGE_IMPORT = Pattern.compile("(?m)^(import .* from )'@?([\\w/-]+)'");
    /** No segment is empty or starts with a dot, so a name cannot leave its folder, and each file has only one name. */
    private static final Pattern NAME = Pattern.compile("(?:[\\w-][\\w.-]*/){0,8}[\\w-][\\w.-]*\\.(\\w+)");
    private static final int MAX_NAME_LENGTH = 200;
    private static final Map<String, String> MEDIA_TYPES = Map.of(
            "html", "text/html;charset=utf-8",
            "js", "text/javascript;charset=utf-8",
            "css", "text/css;charset=utf-8",
            "svg", "image/svg+xml",
            "png", "image/png",
            "ico", "image/x-icon",
            "json", "application/json",
            "webmanifest", "application/manifest+json",
            "woff2", "font/woff2");

    private final Map<String, File> found = new ConcurrentHashMap<>();

    /** @param tag a hash of the content, so it is the same on all nodes that have the same file */
    @SuppressWarnings("ArrayRecordComponent") // Never compared or changed.
    record File(String mediaType, byte[] content, String tag) {}

    /** @param name the path after {@code /ui/}, not decoded */
    Optional<File> find(String name) throws IOException {
        File known = found.get(name);
        if (known != null) {
            return Optional.of(known);
        }
        Optional<File> file = read(name);
        file.ifPresent(content -> found.put(name, content));
        return file;
    }

    private static Optional<File> read(String name) throws IOException {
        Matcher parts = NAME.matcher(name);
        String mediaType = name.length() <= MAX_NAME_LENGTH && parts.matches() ? MEDIA_TYPES.get(parts.group(1)) : null;
        if (mediaType == null) {
            return Optional.empty();
        }
        return content(name).map(content -> new File(mediaType, content, DigestUtils.md5DigestAsHex(content)));
    }

    private static Optional<byte[]> content(String name) throws IOException {
        if (name.equals("lib/oauth4webapi.js")) {
            return resource("/io/canvass/kv/console/vendor/oauth4webapi.js");
        }
        Matcher module = MODULE.matcher(name);
        if (module.matches() && MODULES.containsKey(module.group(1))) {
            return resource(webJar(module.group(1)) + MODULES.get(module.group(1)))
                    .map(ConsoleFiles::withRelativeImports);
        }
        boolean lit = name.startsWith(LIT) && name.endsWith(".js");
        return resource(lit ? webJar("lit-html") + name.substring(LIT.length()) : OWN + name);
    }

    private static Optional<byte[]> resource(String path) throws IOException {
        try (InputStream in = ConsoleFiles.class.getResourceAsStream(path)) {
            return in == null ? Optional.empty() : Optional.of(in.readAllBytes());
        }
    }

    /** A browser finds a package by name only through an import map, which is an inline script, and so forbidden. */
    private static byte[] withRelativeImports(byte[] module) {
        return PACKAGE_IMPORT.matcher(new String(module, StandardCharsets.UTF_8))
                .replaceAll(found -> "$1'./" + found.group(2).replace("/", "__") + ".js'")
                .getBytes(StandardCharsets.UTF_8);
    }

    /** A WebJar's folder is named after its version, which only the pom should state. */
    private static String webJar(String library) throws IOException {
        String mvnpm = MVNPM.get(library);
        String artifact = mvnpm == null ? "org.webjars.npm/" + library : "org.mvnpm/" + mvnpm;
        String description = "/META-INF/maven/" + artifact.replaceAll("/(?=.*/)", ".") + "/pom.properties";
        try (InputStream in = ConsoleFiles.class.getResourceAsStream(description)) {
            if (in == null) {
                throw new IllegalStateException(description + " is missing in this build");
            }
            Properties pom = new Properties();
            pom.load(in);
            String folder = mvnpm == null ? "webjars/" + library : "_static/" + mvnpm;
            return "/META-INF/resources/" + folder + "/" + pom.getProperty("version") + "/";
        }
    }
}
