package io.canvass.kv.server.tomcat;

import java.io.IOException;

import jakarta.servlet.ServletException;
import org.apache.catalina.Context;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.rewrite.RewriteValve;

/** Keeps the probes at the root under a context path, because the image and load balancers ask for them there. */
final class RootProbes extends RewriteValve {
    private final String contextPath;

    private RootProbes(String contextPath) {
        this.contextPath = contextPath;
    }

    static void addTo(Context context) {
        if (!context.getPath().isEmpty()) {
            context.getParent().getPipeline().addValve(new RootProbes(context.getPath()));
        }
    }

    @Override
    protected void startInternal() throws LifecycleException {
        super.startInternal();
        try {
            setConfiguration("RewriteRule ^(.*)$ \"" + contextPath + "$1\"");
        } catch (Exception e) {
            throw new LifecycleException(e);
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
