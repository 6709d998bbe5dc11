package io.canvass.client;

/** The token is missing or invalid, or lacks the required permission. The request was not applied. */
public final class DeniedException extends CanvassException {
    private static final long serialVersionUID = 1L;

    DeniedException(String type, String message) {
        super(type, message, Outcome.NOT_APPLIED, null);
    }
}
