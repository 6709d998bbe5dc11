package io.canvass.kv.node.config;

/** A setting prevents the node from starting. The message names the setting, the problem and the fix. */
public final class InvalidSettingException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param message complete sentences, for a problem that is not about a single value */
    public InvalidSettingException(String message) {
        super(message);
    }

    /**
     * @param value the value as the operator wrote it
     * @param problem what is wrong; follows the word "but" in the message
     * @param remedy what to do, in the imperative
     */
    public InvalidSettingException(String property, String value, String problem, String remedy) {
        super(property + " is \"" + value + "\", but " + problem + ": " + remedy + ".");
    }

    /** Hides the credentials that a user may have put into a URL. */
    public static String withoutPassword(String url) {
        return url.replaceFirst("(?s)^(\\w+://)?.*@", "$1...@");
    }
}
