package io.canvass.client;

import java.util.regex.Pattern;

/** What a node's error says about other attempts of the same request. */
final class Refusals {
    static final String SINCE_UNKNOWN = "idempotency-since-unknown";

    private static final Pattern LOCAL = Pattern.compile(
            "about:blank|not-found|value-too-large|body-too-large|too-many-operations|precondition-required|idempotency-.*|cluster-changed");

    private Refusals() {}

    /** Whether the refusal depends on the node, and so says nothing about an attempt at another node. */
    static boolean isLocal(int status, CanvassException refusal) {
        return refusal instanceof DeniedException || status >= 500 || LOCAL.matcher(refusal.type()).matches();
    }

    /** Whether the same request may succeed soon, or at another node. */
    static boolean isTemporary(int status, CanvassException refusal) {
        return Reply.isTemporary(status) || refusal.type().equals("idempotency-in-flight");
    }

    /** Whether the node is broken, or a proxy sends it a wrong path. */
    static boolean isFaultOfRoute(int status, CanvassException refusal) {
        return status == 500 || refusal.type().equals("not-found");
    }
}
