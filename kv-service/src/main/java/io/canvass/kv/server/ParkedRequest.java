package io.canvass.kv.server;

import java.util.concurrent.atomic.AtomicBoolean;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.AsyncEvent;
import jakarta.servlet.AsyncListener;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A request that waits without a thread. Tomcat later dispatches it to the API's servlet again, so that every step runs on a
 * request thread, with Tomcat's usual error handling. At most one of the two actions runs.
 */
final class ParkedRequest implements AsyncListener {
    /** Any path of the API's servlet. The request's own path could be changed by a second round of decoding. */
    private static final String PATH = "/v1/parked";
    private static final String ATTRIBUTE = ParkedRequest.class.getName();

    private static final Logger LOG = LoggerFactory.getLogger(ParkedRequest.class);

    private final AsyncContext context;
    private final Runnable resumed;
    private final Runnable lost;
    /** The thread that sets it decides what becomes of the request. */
    private final AtomicBoolean over = new AtomicBoolean();

    private ParkedRequest(AsyncContext context, Runnable resumed, Runnable lost) {
        this.context = context;
        this.resumed = resumed;
        this.lost = lost;
    }

    /**
     * Returns a request that keeps its path when it is dispatched again. Filters such as Spring Security's judge each dispatch
     * by its path.
     */
    static HttpServletRequest withFixedPath(HttpServletRequest request) {
        String uri = request.getRequestURI();
        String pathInfo = request.getPathInfo();
        return new HttpServletRequestWrapper(request) {
            @Override
            public String getRequestURI() {
                return uri;
            }

            @Override
            public String getPathInfo() {
                return pathInfo;
            }
        };
    }

    /**
     * @param resumed continues the request after {@link #dispatch}
     * @param lost ends a request whose connection failed while it was parked
     */
    static ParkedRequest park(HttpServletRequest request, HttpServletResponse response, Runnable resumed, Runnable lost) {
        AsyncContext context = request.startAsync(request, response);
        // Every wait has a deadline of its own.
        context.setTimeout(0);
        ParkedRequest parked = new ParkedRequest(context, resumed, lost);
        context.addListener(parked);
        request.setAttribute(ATTRIBUTE, parked);
        return parked;
    }

    /** Continues a request that Tomcat has dispatched again. */
    static void resume(HttpServletRequest request) {
        if (request.getAttribute(ATTRIBUTE) instanceof ParkedRequest parked && parked.over.compareAndSet(false, true)) {
            parked.resumed.run();
        }
    }

    /** @param dropped runs if Tomcat has given the request up, in which case it may not call any listener */
    void dispatch(Runnable dropped) {
        if (!tryToDispatch()) {
            dropped.run();
        }
    }

    /** Synchronized with {@link #onError}, because Tomcat reuses the request's objects after an error. */
    private synchronized boolean tryToDispatch() {
        try {
            if (!over.get()) {
                context.dispatch(PATH);
            }
            return true;
        } catch (IllegalStateException e) {
            LOG.debug("Tomcat is ending a parked request", e);
            return false;
        }
    }

    @Override
    public void onError(AsyncEvent event) {
        synchronized (this) {
            if (!over.compareAndSet(false, true)) {
                return;
            }
        }
        lost.run();
        try {
            context.complete();
        } catch (IllegalStateException e) {
            LOG.debug("The request's dispatch had begun, and will end it", e);
        }
    }

    /** Tomcat reports a timeout when it stops. */
    @Override
    public void onTimeout(AsyncEvent event) {
        onError(event);
    }

    @Override
    public void onComplete(AsyncEvent event) {
        if (over.compareAndSet(false, true)) {
            lost.run();
        }
    }

    @Override
    public void onStartAsync(AsyncEvent event) {
        // The request has parked again, with a new listener.
    }
}
