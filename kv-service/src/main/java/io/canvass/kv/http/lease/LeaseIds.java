package io.canvass.kv.http.lease;

import java.util.OptionalLong;
import java.util.regex.Pattern;

/** Parses lease IDs, which the API shows in hexadecimal. */
public final class LeaseIds {
    /** Completes the phrase "… must be" in an error message. */
    public static final String FORM = "a lease ID from Kv-Lease or POST /v1/leases, such as 7f3a";

    private static final Pattern FORMAT = Pattern.compile("0|[1-9a-f][0-9a-f]{0,15}|[0-9a-f]{16}");

    private LeaseIds() {}

    /** Accepts lower case, either without leading zeros or padded to 16 digits as etcdctl prints it. */
    public static OptionalLong parse(String text) {
        return FORMAT.matcher(text).matches()
                ? OptionalLong.of(Long.parseUnsignedLong(text, 16))
                : OptionalLong.empty();
    }
}
