package io.canvass.kv.tools.cli;

import java.nio.file.InvalidPathException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Decides where a command connects, and as whom. Each setting comes from the first of these that has it: the options, the context
 * of {@code --context}, the environment, and the default context.
 */
final class Connection {
    static final String DEFAULT_URL = "http://127.0.0.1:8080";

    private static final List<String> VARIABLES = List.of("url", "ca", "cert", "key", "token-file", "token");

    private final Map<String, String> settings = new HashMap<>();

    /**
     * @param options the given options by name, without dashes
     * @throws ToolException if a context is needed and cannot be read
     */
    Connection(Map<String, String> options, Map<String, String> environment) {
        settings.putAll(options);
        String named = options.get("context");
        if (named != null) {
            add(Contexts.of(environment), named);
        }
        for (String name : VARIABLES) {
            add(name, environment.getOrDefault("KVCTL_" + name.toUpperCase(Locale.ROOT).replace('-', '_'), ""));
        }
        if (named == null) {
            defaultContext(environment).ifPresent(reference -> add(Contexts.of(environment), reference));
        }
        add("url", DEFAULT_URL);
    }

    /** The user did not name it in this command, so its credentials go only to its own nodes. */
    private Optional<String> defaultContext(Map<String, String> environment) {
        boolean hasUrl = settings.containsKey("url");
        try {
            Contexts contexts = Contexts.of(environment);
            return contexts.inUse()
                    .filter(name -> !hasUrl || roots(contexts.read(name).urls()).containsAll(roots(urls())));
        } catch (ToolException | InvalidPathException e) {
            if (hasUrl) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static List<String> roots(List<String> urls) {
        return urls.stream().map(url -> url.replaceFirst("/$", "")).toList();
    }

    private void add(Contexts contexts, String reference) {
        Context context = contexts.read(reference);
        add("context", reference);
        add("url", String.join(",", context.urls()));
        add("ca", context.ca());
        // A node prefers a token, so the context's token would hide the certificate that the user chose.
        if (get("cert").isEmpty() && get("key").isEmpty()) {
            add("cert", context.cert());
            add("key", context.key());
            if (!settings.containsKey("token") && !settings.containsKey("token-file")) {
                add("login", contexts.login(reference).toString());
            }
            add("token-file", settings.containsKey("token") ? "" : context.tokenFile());
        }
    }

    private void add(String name, String value) {
        if (!value.isBlank()) {
            settings.putIfAbsent(name, value);
        }
    }

    /** Empty if the setting has no value. */
    String get(String name) {
        return settings.getOrDefault(name, "");
    }

    List<String> urls() {
        return Context.split(get("url"));
    }
}
