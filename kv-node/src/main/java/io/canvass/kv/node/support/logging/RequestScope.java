package io.canvass.kv.node.support.logging;

import java.util.concurrent.Callable;

import org.slf4j.MDC;

/**
 * Binds a request ID to the current thread. While the scope is open, log lines carry the ID under {@value #KEY} in
 * SLF4J's MDC. Close scopes on the thread that opened them, in reverse order.
 */
public final class RequestScope implements AutoCloseable {
    /** The Elastic Common Schema field for a request ID. */
    public static final String KEY = "http.request.id";

    /** Maximum length of an ID, in characters. */
    public static final int MAX_LENGTH = 128;

    private final String before;

    private RequestScope(String before) {
        this.before = before;
    }

    /** @param id the request ID, or empty to clear it within this scope */
    public static RequestScope open(String id) {
        RequestScope scope = new RequestScope(current());
        set(id);
        return scope;
    }

    /** Like {@link #open}, but drops an invalid ID. Use it for IDs from the network, which could corrupt the log. */
    public static RequestScope openIfSound(String id) {
        return open(isSound(id) ? id : "");
    }

    /** The current thread's request ID, or empty if there is none. */
    public static String current() {
        String id = MDC.get(KEY);
        return id == null ? "" : id;
    }

    /** Wraps the task so that it runs with the current request ID on any thread. */
    public static Runnable carried(Runnable task) {
        String id = current();
        return () -> {
            try (RequestScope _ = open(id)) {
                task.run();
            }
        };
    }

    /** Like {@link #carried(Runnable)}. */
    public static <T> Callable<T> carried(Callable<T> task) {
        String id = current();
        return () -> {
            try (RequestScope _ = open(id)) {
                return task.call();
            }
        };
    }

    /**
     * Whether an ID is safe to put in headers, JSON and logs without escaping: 1 to {@value #MAX_LENGTH} letters,
     * digits and {@code . _ ~ : + / = @ -}.
     */
    public static boolean isSound(String id) {
        return !id.isEmpty() && id.length() <= MAX_LENGTH && id.chars().allMatch(RequestScope::isSound);
    }

    private static boolean isSound(int c) {
        return (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || "._~:+/=@-".indexOf(c) >= 0;
    }

    @Override
    public void close() {
        set(before);
    }

    private static void set(String id) {
        if (id.isEmpty()) {
            MDC.remove(KEY);
        } else {
            MDC.put(KEY, id);
        }
    }
}
