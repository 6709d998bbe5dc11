package io.canvass.kv.server;

import java.util.List;

import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.health.actuate.endpoint.HealthDescriptor;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.contributor.Status;
import org.springframework.stereotype.Component;

/** Serves {@code OPTIONS /}, HAProxy's default health check. Like {@code /readyz}, it returns 200 or 503. */
@Component
final class RootCheck implements Endpoints {
    private static final String READINESS = "readiness";

    private final ObjectProvider<HealthEndpoint> health;

    RootCheck(ObjectProvider<HealthEndpoint> health) {
        this.health = health;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(Endpoint.control("/", "OPTIONS", Access.OPEN, this::check));
    }

    private void check(HttpServletRequest request, HttpServletResponse response) {
        HealthDescriptor readiness = health.getObject().healthForPath(READINESS);
        boolean ready = readiness != null && readiness.getStatus().equals(Status.UP);
        response.setStatus(ready ? HttpServletResponse.SC_OK : HttpServletResponse.SC_SERVICE_UNAVAILABLE);
        response.setHeader("Allow", "OPTIONS");
        response.setHeader("Cache-Control", "no-store");
        response.setContentLength(0);
    }
}
