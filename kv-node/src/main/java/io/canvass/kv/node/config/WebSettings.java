package io.canvass.kv.node.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import org.springframework.boot.actuate.autoconfigure.endpoint.PropertiesEndpointAccessResolver;
import org.springframework.boot.actuate.autoconfigure.endpoint.expose.IncludeExcludeEndpointFilter;
import org.springframework.boot.actuate.autoconfigure.web.server.ManagementPortType;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.actuate.endpoint.web.ExposableWebEndpoint;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.web.server.Ssl;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/** Where Spring Boot's settings put the API and the actuator. A path is empty, or has a leading slash. */
public record WebSettings(Environment environment) {
    private static final String WEB = "management.endpoints.web.";

    public String contextPath() {
        return path("server.servlet.context-path", "");
    }

    public boolean hasManagementPort() {
        return ManagementPortType.get(environment) == ManagementPortType.DIFFERENT;
    }

    /** The prefix of the TLS settings that a management port uses. */
    public String managementSsl() {
        String own = "management.server.ssl";
        return Binder.get(environment).bind(own, Ssl.class).isBound() ? own : "server.ssl";
    }

    /** The path of an actuator endpoint, without the context path of its port. */
    public String endpoint(String id) {
        return path(WEB + "base-path", "/actuator") + path(WEB + "path-mapping." + id, id);
    }

    /** The whole path of Spring Boot's liveness probe, on the port that serves the actuator. */
    public String liveness() {
        String root = hasManagementPort() ? path("management.server.base-path", "") : contextPath();
        return root + endpoint("health") + "/liveness";
    }

    /**
     * Says what these settings break. None is fatal, so that no upgrade stops at one.
     *
     * @param url the URL that this node advertises
     */
    public List<String> warnings(String url) {
        List<String> warnings = new ArrayList<>();
        String probes = " The probes of the chart and the image fail.";
        hiddenBy("health").ifPresent(name -> warnings.add(name + " turns off the endpoint health, and with it /livez"
                + " and /readyz." + probes));
        hiddenBy("prometheus").ifPresent(name -> warnings.add(name + " turns off the endpoint prometheus, so the"
                + " alerts and the dashboard get no metrics."));
        if (ManagementPortType.get(environment) == ManagementPortType.DISABLED) {
            warnings.add("management.server.port turns off the actuator, so there are no health reports or metrics.");
        }
        if (!path("spring.mvc.servlet.path", "").isEmpty()) {
            warnings.add("spring.mvc.servlet.path moves /livez and /readyz." + probes + " Use " + WEB + "base-path.");
        }
        String details = "management.endpoint.health.show-details";
        if (Binder.get(environment).bind(details, Show.class).orElse(Show.ALWAYS) == Show.WHEN_AUTHORIZED) {
            warnings.add(details + " hides the details of " + endpoint("health") + " even from a valid token. Remove"
                    + " it. With authentication, they need the right monitor anyway.");
        }
        if (!url.endsWith(contextPath())) {
            warnings.add("server.servlet.context-path is missing from this node's URL, " + url + ". Unless a proxy adds"
                    + " it, redirects and kvctl preflight fail. Add it in kv.node.url or " + Voter.PROPERTY + ".");
        }
        return warnings;
    }

    private Optional<String> hiddenBy(String endpoint) {
        EndpointId id = EndpointId.of(endpoint);
        if (new PropertiesEndpointAccessResolver(environment).accessFor(id, Access.UNRESTRICTED) == Access.NONE) {
            return Optional.of("management.endpoint." + endpoint + ".access, or its default in management.endpoints,");
        }
        String exposure = WEB + "exposure";
        return new IncludeExcludeEndpointFilter<>(ExposableWebEndpoint.class, environment, exposure, "health").match(id)
                ? Optional.empty()
                : Optional.of(exposure);
    }

    private String path(String setting, String otherwise) {
        String path = StringUtils.trimTrailingCharacter(environment.getProperty(setting, otherwise).strip(), '/');
        return path.isEmpty() || path.startsWith("/") ? path : "/" + path;
    }
}
