package io.canvass.kv.node.config;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Handles the variables that Kubernetes injects for each Service, and Docker for each link. For a Service named
 * {@code kv}, they look like settings. A Service named {@code kv-peer} or {@code server} even sets {@code KV_PEER_PORT}
 * or {@code SERVER_PORT} to a URL. Such port variables are removed from the environment.
 */
final class ServiceLinks implements EnvironmentPostProcessor, Ordered {
    private static final Pattern NAMES =
            Pattern.compile(".+_(SERVICE_HOST|SERVICE_PORT(_.+)?|PORT_[0-9]+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?|ENV_.+)");
    private static final Pattern PORT_URL = Pattern.compile("(tcp|udp|sctp)://.+:[0-9]+");
    private static final Pattern LINK_NAME = Pattern.compile("/[^/]+/[^/]+");

    static boolean isLink(String variable, String value) {
        return NAMES.matcher(variable).matches()
                || isPortUrl(variable, value)
                || (variable.endsWith("_NAME") && LINK_NAME.matcher(value).matches());
    }

    private static boolean isPortUrl(String variable, String value) {
        return variable.endsWith("_PORT") && PORT_URL.matcher(value).matches();
    }

    /** Runs before Spring Boot's own processors, which read settings from the environment. */
    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }

    @Override
    public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
        MutablePropertySources sources = environment.getPropertySources();
        PropertySource<?> variables = sources.get(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME);
        if (variables == null || !(variables.getSource() instanceof Map<?, ?> map)) {
            return;
        }
        Map<String, Object> kept = new LinkedHashMap<>();
        map.forEach((name, value) -> {
            if (!isPortUrl(name.toString(), value.toString())) {
                kept.put(name.toString(), value);
            }
        });
        if (kept.size() < map.size()) {
            sources.replace(variables.getName(), new SystemEnvironmentPropertySource(variables.getName(), kept));
        }
    }
}
