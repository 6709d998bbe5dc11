package io.canvass.kv.server.tomcat;

import java.io.IOException;

import jakarta.servlet.ServletException;
import org.apache.catalina.Context;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.rewrite.RewriteValve;

/** Keeps the probes at the root under a context path, because the image and load balancers ask for them there. */
final class RootProbes extends RewriteValve {
    private RootProbes() {}

    static void addTo(Context context) {
        if (!context.getPath().isEmpty()) {
            RootProbes valve = new RootProbes();
            valve.addLifecycleListener(event -> {
                if (AFTER_START_EVENT.equals(event.getType())) {
                    valve.rewriteTo(context.getPath());
                }
            });
            context.getParent().getPipeline().addValve(valve);
        }
    }

    private void rewriteTo(String contextPath) {
        try {
            setConfiguration("RewriteRule ^(.*)$ \"" + contextPath + "$1\"");
        } catch (Exception e) {
            throw new IllegalStateException("Cannot keep the probes outside the context path " + contextPath, e);
        }
    }

    /** Rewriting normalizes a path, so it must never see that of a key. */
    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        String path = request.getRequestURI();
        boolean probe = "/livez".equals(path) || "/readyz".equals(path)
                || ("/".equals(path) && "OPTIONS".equals(request.getMethod()));
        if (probe && !response.isError()) {
            super.invoke(request, response);
        } else {
            getNext().invoke(request, response);
        }
    }
}
