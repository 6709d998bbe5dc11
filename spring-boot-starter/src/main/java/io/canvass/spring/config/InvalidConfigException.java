package io.canvass.spring.config;

/** The store's content cannot be used. The message contains no values, so that the health indicator can show it. */
final class InvalidConfigException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    InvalidConfigException(Object location, String reason) {
        super(Messages.oneLine(location + " (spring.config.import) " + reason));
    }
}
