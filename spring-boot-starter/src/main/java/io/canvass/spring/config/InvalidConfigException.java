package io.canvass.spring.config;

/** The store's content cannot be used. The message contains no values, so that the health indicator can show it. */
final class InvalidConfigException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    private final Kind kind;
    private final String summary;

    enum Kind {
        INVALID("is malformed, or has an invalid import or condition"),
        MISSING("would be missing or empty"),
        MISSING_IMPORT("imports a file that is missing"),
        UNSUPPORTED("has a property that belongs in a local file"),
        SECRET("has a {cipher} value that cannot be decrypted"),
        NEEDS_RESTART("has a change that needs a restart");

        private final String text;

        Kind(String text) {
            this.text = text;
        }
    }

    InvalidConfigException(Object location, String reason) {
        this(location, reason, Kind.INVALID, "");
    }

    /** @param property empty if the reason concerns the whole location */
    InvalidConfigException(Object location, String reason, Kind kind, String property) {
        super(Messages.oneLine(location + " (spring.config.import) " + reason));
        this.kind = kind;
        this.summary = location + " " + kind.text + (property.isEmpty() ? "" : ": " + property);
    }

    Kind kind() {
        return kind;
    }

    /** For the author of a proposal. The message may quote an import whose placeholders name any value. */
    String summary() {
        return summary;
    }
}
