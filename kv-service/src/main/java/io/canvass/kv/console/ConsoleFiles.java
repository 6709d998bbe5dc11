package io.canvass.kv.console;

import java.io.IOException;
import java.io.InputStream;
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
    private static final String DIFF = "lib/diff.js";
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
        try (InputStream in = ConsoleFiles.class.getResourceAsStream(resource(name))) {
            if (in == null) {
                return Optional.empty();
            }
            byte[] content = in.readAllBytes();
            return Optional.of(new File(mediaType, content, DigestUtils.md5DigestAsHex(content)));
        }
    }

    private static String resource(String name) throws IOException {
        if (name.equals(DIFF)) {
            return webJar("diff") + "lib/index.mjs";
        }
        return name.startsWith(LIT) && name.endsWith(".js") ? webJar("lit-html") + name.substring(LIT.length()) : OWN + name;
    }

    /** A WebJar's folder is named after its version, which only the pom should state. */
    private static String webJar(String library) throws IOException {
        String description = "/META-INF/maven/org.webjars.npm/" + library + "/pom.properties";
        try (InputStream in = ConsoleFiles.class.getResourceAsStream(description)) {
            if (in == null) {
                throw new IllegalStateException(description + " is missing in this build");
            }
            Properties pom = new Properties();
            pom.load(in);
            return "/META-INF/resources/webjars/" + library + "/" + pom.getProperty("version") + "/";
        }
    }
}
