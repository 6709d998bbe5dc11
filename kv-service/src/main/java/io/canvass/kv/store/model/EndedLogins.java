package io.canvass.kv.store.model;

import java.util.regex.Pattern;

/**
 * The details of a command that is refused because its caller's login ended while it was in the log. Unlike a caller
 * without a right, this one can log in again. Both get the same reason, which all releases must agree on.
 */
public final class EndedLogins {
    public static final String NOW_REQUIRED = "Authentication is now required.";

    private static final Pattern REPLACED = Pattern.compile(replaced("[^']*"));

    private EndedLogins() {}

    public static String replaced(String principal) {
        return "The principal '" + principal + "' was deleted or replaced.";
    }

    public static boolean isOne(String detail) {
        return detail.equals(NOW_REQUIRED) || REPLACED.matcher(detail).matches();
    }
}
