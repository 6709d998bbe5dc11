package io.canvass.kv.etcd.call;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

import io.grpc.Metadata;

/** Reads a call's deadline. */
final class Timeouts {
    private static final Metadata.Key<String> HEADER = Metadata.Key.of("grpc-timeout", Metadata.ASCII_STRING_MARSHALLER);
    private static final Pattern FORM = Pattern.compile("[0-9]{1,18}[numSMH]");

    private Timeouts() {}

    /** Empty if the call has no valid timeout. */
    static OptionalLong nanosOf(Metadata metadata) {
        String text = metadata.get(HEADER);
        if (text == null || !FORM.matcher(text).matches()) {
            return OptionalLong.empty();
        }
        int last = text.length() - 1;
        TimeUnit unit = switch (text.charAt(last)) {
            case 'n' -> TimeUnit.NANOSECONDS;
            case 'u' -> TimeUnit.MICROSECONDS;
            case 'm' -> TimeUnit.MILLISECONDS;
            case 'S' -> TimeUnit.SECONDS;
            case 'M' -> TimeUnit.MINUTES;
            default -> TimeUnit.HOURS;
        };
        return OptionalLong.of(unit.toNanos(Long.parseLong(text, 0, last, 10)));
    }
}
