package io.canvass.kv.node.config;

import java.util.Optional;
import java.util.regex.Pattern;

/** Validates member IDs, addresses and URLs from sources other than {@code kv.cluster.voters}. */
public final class MemberSyntax {
    private static final Pattern ID = Pattern.compile(Voter.ID_PATTERN);

    private MemberSyntax() {}

    /** Applies the same rule as {@code kv.node.id}: 1 to 63 letters, digits, '.', '_' or '-', starting with a letter or digit. */
    public static boolean isNodeId(String text) {
        return ID.matcher(text).matches();
    }

    /** Accepts {@code host:port}. An IPv6 address needs brackets. */
    public static boolean isAddress(String text) {
        return voter("m@" + text).filter(voter -> voter.address().equals(text) && !HostNames.isWildcard(voter.host())).isPresent();
    }

    /** Returns the base URL without a trailing slash, or empty if the text is invalid. */
    public static Optional<String> baseUrl(String text) {
        return voter("m@h:1=" + text).flatMap(Voter::httpUrl).map(Object::toString);
    }

    private static Optional<Voter> voter(String item) {
        try {
            return Optional.of(Voter.parse(item));
        } catch (InvalidSettingException _) {
            return Optional.empty();
        }
    }
}
