package io.canvass.client;

import java.util.LinkedHashMap;
import java.util.Map;

/** An option of a change to the cluster. The change fails with the type {@code invalid-request} if an option does not apply to it. */
public final class MemberOption {
    private final String name;
    /** Text for a field of the body, or true for a flag in the query. */
    private final Object value;

    private MemberOption(String name, Object value) {
        this.name = name;
        this.value = value;
    }

    /** Only checks the change. */
    public static MemberOption dryRun() {
        return new MemberOption("dry-run", true);
    }

    /** Skips the safety checks, such as whether enough voters are responding. */
    public static MemberOption force() {
        return new MemberOption("force", true);
    }

    /** The {@code host:port} at which its peers reach the member. */
    public static MemberOption address(String address) {
        return new MemberOption("address", address);
    }

    /** The URL of the member's API. */
    public static MemberOption url(String url) {
        return new MemberOption("url", url);
    }

    /** The ID of the member's data directory. */
    public static MemberOption directoryId(String id) {
        return new MemberOption("directoryId", id);
    }

    /** The observer becomes a voter when it has caught up. This is the default for a new member. */
    public static MemberOption autoPromote() {
        return new MemberOption("promote", "auto");
    }

    /** The observer stays one until it is promoted. */
    public static MemberOption manualPromote() {
        return new MemberOption("promote", "manual");
    }

    static Request apply(Request request, Map<String, String> fields, MemberOption... options) {
        Map<String, Object> body = new LinkedHashMap<>(fields);
        Map<String, Object> flags = new LinkedHashMap<>();
        for (MemberOption option : options) {
            (option.value instanceof String ? body : flags).put(option.name, option.value);
        }
        flags.forEach(request::query);
        return body.isEmpty() ? request : request.json(body);
    }
}
