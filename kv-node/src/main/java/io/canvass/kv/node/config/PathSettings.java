package io.canvass.kv.node.config;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Rejects a path that the JVM cannot pass to the operating system. Without a locale, that is any path beyond ASCII.
 * The check runs before the log file and the certificates are opened.
 */
final class PathSettings implements EnvironmentPostProcessor {
    /** Matches names without their separators, because an environment variable has only one kind. */
    private static final Pattern NAMES = Pattern.compile("kv.*(dir|file|destination)|logging(config|file(name|path))"
            + "|(springssl|(management)?serverssl).*(certificate|privatekey|location|store)|javaiotmpdir");
    /** A bucket, a resource in the jar, or a certificate that is written into the setting. */
    private static final Pattern NO_PATH = Pattern.compile("^(s3|classpath|base64):|-----BEGIN");

    @Override
    public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
        Binder binder = Binder.get(environment);
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (source instanceof IterableConfigurationPropertySource names) {
                names.stream()
                        .filter(name -> isPath(name.toString()))
                        .forEach(name -> binder.bind(name, Bindable.of(String.class))
                                .ifBound(path -> check(name, path)));
            }
        }
    }

    /** Overrides the service's own relative paths, for a process that runs in another directory than the node. */
    static void resolve(ConfigurableEnvironment environment, Path home) {
        Binder binder = Binder.get(environment);
        Map<String, Object> resolved = new HashMap<>(Map.of("kv.data-dir", home.resolve("data").toString()));
        Map<String, KvProperties.Issuer> issuers = binder
                .bind(KvProperties.Issuer.PREFIX, Bindable.mapOf(String.class, KvProperties.Issuer.class))
                .orElseGet(Map::of);
        for (String name : new SettingNames().all(issuers.keySet())) {
            String path = isPath(name) ? binder.bind(name, String.class).orElse("") : "";
            if (path != null && !path.isEmpty() && !NO_PATH.matcher(path).find()) {
                resolved.put(name, home.resolve(path).normalize().toString());
            }
        }
        environment.getPropertySources().addFirst(new MapPropertySource(home.toString(), resolved));
        // Keeps Spring Boot's view of all sources in front.
        ConfigurationPropertySources.attach(environment);
    }

    private static boolean isPath(String name) {
        return NAMES.matcher(name.replaceAll("[.-]", "")).matches();
    }

    private static void check(ConfigurationPropertyName name, String path) {
        if (NO_PATH.matcher(path).find()) {
            return;
        }
        try {
            var _ = Path.of(path);
        } catch (InvalidPathException _) {
            throw new InvalidSettingException(
                    new SettingNames().ofVariable(SettingNames.variable(name.toString())).orElse(name.toString()),
                    path,
                    "that is not a valid file name in this locale",
                    "use UTF-8, and set a locale such as LC_ALL=C.UTF-8");
        }
    }
}
