package io.canvass.kv.server;

import io.canvass.kv.http.request.OpenToAll;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.health.actuate.endpoint.HealthDescriptor;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.contributor.Status;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestMethod;

/** Serves {@code OPTIONS /}, HAProxy's default health check. Like {@code /readyz}, it returns 200 or 503. */
@Controller
final class RootCheck {
    private static final String READINESS = "readiness";

    private final ObjectProvider<HealthEndpoint> health;

    RootCheck(ObjectProvider<HealthEndpoint> health) {
        this.health = health;
    }

    @OpenToAll
    @RequestMapping(path = "/", method = RequestMethod.OPTIONS)
    void check(HttpServletResponse response) {
        HealthDescriptor readiness = health.getObject().healthForPath(READINESS);
        boolean ready = readiness != null && readiness.getStatus().equals(Status.UP);
        response.setStatus(ready ? HttpServletResponse.SC_OK : HttpServletResponse.SC_SERVICE_UNAVAILABLE);
        response.setHeader("Allow", "OPTIONS");
        response.setHeader("Cache-Control", "no-store");
        response.setContentLength(0);
    }
}
