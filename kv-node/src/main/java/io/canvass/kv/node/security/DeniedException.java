package io.canvass.kv.node.security;

/**
 * A request failed authentication or authorization and had no effect. The message is for the client and contains no
 * secrets.
 */
public final class DeniedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Why why;

    public DeniedException(Why why, String message) {
        super(message);
        this.why = why;
    }

    public Why why() {
        return why;
    }

    public enum Why {
        /** The credentials are missing or invalid. */
        UNAUTHENTICATED,
        /** The caller lacks a permission. */
        FORBIDDEN,
        /** Too many JWTs are waiting for their check. */
        BUSY,
        /** A JWT has a key that this node does not know, and its issuer does not answer. */
        ISSUER_DOWN,
        /** The node has not applied all tokens and roles since its start. */
        BEHIND;

        /** Whether the credentials may be valid, and the client should try again. */
        public boolean isTemporary() {
            return this == BUSY || this == ISSUER_DOWN || this == BEHIND;
        }
    }
}
