package io.canvass.kv.etcd.gateway;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Maps etcd's JSON paths to full gRPC method names. Immutable. */
final class Paths {
    private static final List<String> ROOTS = List.of("/v3/", "/v3beta/", "/v3alpha/");

    /** Methods about one of these get a directory of their own, as in {@code cluster/member/list}. */
    private static final Pattern NOUN = Pattern.compile("^(cluster/member|auth/user|auth/role)");

    private static final Map<String, String> IRREGULAR = Map.ofEntries(
            Map.entry("kv/compact", "kv/compaction"),
            Map.entry("watch/watch", "watch"),
            Map.entry("maintenance/moveleader", "maintenance/transfer-leadership"),
            Map.entry("auth/authstatus", "auth/status"),
            Map.entry("auth/authenable", "auth/enable"),
            Map.entry("auth/authdisable", "auth/disable"),
            Map.entry("auth/userchangepassword", "auth/user/changepw"),
            Map.entry("auth/usergrantrole", "auth/user/grant"),
            Map.entry("auth/userrevokerole", "auth/user/revoke"),
            Map.entry("auth/rolegrantpermission", "auth/role/grant"),
            Map.entry("auth/rolerevokepermission", "auth/role/revoke"));

    private final Map<String, String> methods = new HashMap<>();

    Paths(List<String> names) {
        for (String name : names) {
            if (!name.startsWith("grpc.")) {
                pathsOf(name).forEach(path -> ROOTS.forEach(root -> methods.put(root + path, name)));
            }
        }
    }

    private static List<String> pathsOf(String name) {
        String plain = name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
        if (plain.startsWith("lease/lease")) {
            String path = plain.replaceFirst("/lease", "/");
            return List.of(path, "kv/" + path);
        }
        return List.of(IRREGULAR.getOrDefault(plain, NOUN.matcher(plain).replaceFirst("$1/")));
    }

    Optional<String> methodAt(String path) {
        return Optional.ofNullable(methods.get(path));
    }
}
