package io.canvass.client;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Non-blocking versions of the {@link CanvassAdmin} calls, which are described there. Thread-safe. */
public final class AsyncCanvassAdmin {
    private static final String MEMBERS = "/v1/cluster/members";
    private static final String LEASES = "/v1/leases";
    private static final String ROLES = "/v1/auth/roles";
    private static final String TOKENS = "/v1/auth/tokens";
    private static final String CERTIFICATES = "/v1/auth/certificates";
    private static final String NO_PRINCIPAL = "principal-not-found";
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

    private final Calls calls;

    AsyncCanvassAdmin(Calls calls) {
        this.calls = calls;
    }

    public CompletableFuture<ClusterStatus> status() {
        return read("/v1/cluster").thenApply(ClusterStatus::of);
    }

    public CompletableFuture<ClusterReport> report() {
        return read("/v1/cluster/status").thenApply(ClusterReport::of);
    }

    public CompletableFuture<List<LeaderElection>> leaderElections(int limit) {
        return calls.send(Request.of("GET", "/v1/cluster/elections").query("limit", limit))
                .thenApply(reply -> reply.json().objects("items").stream().map(LeaderElection::of).toList());
    }

    public CompletableFuture<String> version() {
        return read("/v1/version").thenApply(json -> json.text("version"));
    }

    public CompletableFuture<Optional<ClusterStatus.Member>> addMember(String id, String address, MemberOption... options) {
        return changeMember("POST", MEMBERS, Map.of("id", id, "address", address), options);
    }

    public CompletableFuture<Optional<ClusterStatus.Member>> updateMember(String id, MemberOption... options) {
        return changeMember("PATCH", path(MEMBERS, id), Map.of(), options);
    }

    public CompletableFuture<Optional<ClusterStatus.Member>> removeMember(String id, MemberOption... options) {
        return changeMember("DELETE", path(MEMBERS, id), Map.of(), options);
    }

    public CompletableFuture<Optional<ClusterStatus.Member>> promoteMember(String id, MemberOption... options) {
        return changeMember("POST", path(MEMBERS, id) + "/promote", Map.of(), options);
    }

    public CompletableFuture<Optional<ClusterStatus.Member>> demoteMember(String id, MemberOption... options) {
        return changeMember("POST", path(MEMBERS, id) + "/demote", Map.of(), options);
    }

    public CompletableFuture<Optional<ClusterStatus.Member>> replaceMember(String id, MemberOption... options) {
        return changeMember("POST", path(MEMBERS, id) + "/replace", Map.of(), options);
    }

    public CompletableFuture<ClusterStatus.StopCheck> safeToStop(String id) {
        return read(path(MEMBERS, id) + "/safe-to-stop").handle((json, failure) -> failure == null
                ? new ClusterStatus.StopCheck(true, json.text("reason"))
                : new ClusterStatus.StopCheck(false, String.valueOf(Results.expect(failure, "not-safe-to-stop").getMessage())));
    }

    public CompletableFuture<Optional<String>> transferLeadership(MemberOption... options) {
        return transfer(Map.of(), options);
    }

    public CompletableFuture<Optional<String>> transferLeadership(String to, MemberOption... options) {
        return transfer(Map.of("to", to), options);
    }

    public CompletableFuture<ClusterAlarms> alarms() {
        return read("/v1/alarms").thenApply(ClusterAlarms::of);
    }

    public CompletableFuture<ClusterAlarms> clearAlarms() {
        return change(Request.of("DELETE", "/v1/alarms")).thenApply(ClusterAlarms::of);
    }

    public CompletableFuture<Long> compact(long revision) {
        return calls.send(Request.of("POST", "/v1/compact").json(Map.of("revision", revision)).withRevision())
                .thenApply(reply -> reply.json().number("compactRevision"));
    }

    public CompletableFuture<Long> backup(Path file, ReadOption... options) {
        return Transfer.download(calls, ReadOption.apply(Request.of("GET", "/v1/snapshot"), options), file, Downloads::backup);
    }

    public CompletableFuture<BackupInfo> verifyBackup(Path file) {
        return Transfer.upload(calls, Request.of("POST", "/v1/snapshot/verify").header("Content-Type", "application/octet-stream"), file)
                .thenApply(BackupInfo::of);
    }

    public CompletableFuture<Long> exportKeys(String prefix, Path file, ReadOption... options) {
        return Transfer.download(
                calls,
                ReadOption.apply(KeyRange.prefix(prefix).applyTo(Request.of("GET", "/v1/export")), options),
                file,
                (headers, downloaded) -> Downloads.export(downloaded));
    }

    public CompletableFuture<DiskUsage> usage(String prefix, String separator, int depth, ReadOption... options) {
        Request request = KeyRange.prefix(prefix).applyTo(Request.of("GET", "/v1/usage"))
                .query("separator", separator)
                .query("depth", depth);
        return calls.send(ReadOption.applyToPage(request, ReadOption.limitOf(options), options))
                .thenApply(reply -> DiskUsage.of(reply.json()));
    }

    public CompletableFuture<Long> importKeys(Path file) {
        return importUnleasedKeys(file).thenApply(ImportResult::imported);
    }

    public CompletableFuture<ImportResult> importUnleasedKeys(Path file) {
        Request request = Request.of("POST", "/v1/import")
                .query("skip-leased", true)
                .header("Content-Type", "application/x-ndjson")
                .header("Idempotency-Key", UUID.randomUUID().toString());
        return Transfer.upload(calls, request, file)
                .thenApply(json -> new ImportResult(json.number("imported"), json.number("leased")));
    }

    public CompletableFuture<List<NamedLock>> locks(String prefix, ReadOption... options) {
        return queues("/v1/locks", prefix, options);
    }

    public CompletableFuture<List<NamedLock>> elections(String prefix, ReadOption... options) {
        return queues("/v1/elections", prefix, options);
    }

    private CompletableFuture<List<NamedLock>> queues(String path, String prefix, ReadOption... options) {
        return all(() -> ReadOption.apply(Request.of("GET", path).query("prefix64", Request.base64(prefix)), options), "items", NamedLock::of);
    }

    public CompletableFuture<List<LeaseInfo>> leases(ReadOption... options) {
        return all(() -> ReadOption.apply(Request.of("GET", LEASES), options), "items", LeaseInfo::of);
    }

    public CompletableFuture<Optional<LeaseInfo>> lease(String id, ReadOption... options) {
        return find(ReadOption.apply(Request.of("GET", path(LEASES, id)), options), "lease-not-found", LeaseInfo::of);
    }

    public CompletableFuture<List<String>> leaseKeys(String id, ReadOption... options) {
        return all(
                () -> ReadOption.apply(Request.of("GET", path(LEASES, id)).query("keys", true), options), "keys", key -> Entry.of(key, 0).key());
    }

    public CompletableFuture<Boolean> renewLease(String id) {
        return find(Request.of("POST", path(LEASES, id) + "/keepalive").withRevision(), "lease-not-found", json -> id).thenApply(Optional::isPresent);
    }

    public CompletableFuture<Boolean> revokeLease(String id) {
        return find(Request.of("DELETE", path(LEASES, id)).withRevision(), "lease-not-found", json -> id).thenApply(Optional::isPresent);
    }

    public CompletableFuture<Auth.Caller> whoAmI() {
        return read("/v1/auth/whoami").thenApply(Auth.Caller::of);
    }

    /**
     * Differs between principals, even if their JWTs give them one name. Empty for the admin token file, and without
     * authentication.
     */
    public CompletableFuture<Optional<String>> principalId() {
        return read("/v1/auth/whoami").thenApply(json -> json.string("id"));
    }

    public CompletableFuture<List<Auth.Role>> roles() {
        return all(() -> Request.of("GET", ROLES), "items", Auth.Role::of);
    }

    public CompletableFuture<Optional<Auth.Role>> role(String name) {
        return find(Request.of("GET", path(ROLES, name)), "role-not-found", Auth.Role::of);
    }

    public CompletableFuture<Boolean> putRole(String name, List<Auth.Right> rights) {
        return put(Request.of("PUT", path(ROLES, name)).json(Map.of("rights", rights.stream().map(Auth.Right::json).toList())));
    }

    public CompletableFuture<Boolean> deleteRole(String name) {
        return delete(path(ROLES, name), "role-not-found");
    }

    public CompletableFuture<List<Auth.Principal>> tokens() {
        return all(() -> Request.of("GET", TOKENS), "items", Auth.Principal::of);
    }

    public CompletableFuture<Optional<Auth.Principal>> token(String name) {
        return find(Request.of("GET", path(TOKENS, name)), NO_PRINCIPAL, Auth.Principal::of);
    }

    public CompletableFuture<Auth.Token> createToken(String name, List<String> roles, Optional<Duration> ttl) {
        return change(Request.of("POST", TOKENS).json(withTtl(Map.of("name", name, "roles", roles), ttl))).thenApply(Auth.Token::of);
    }

    public CompletableFuture<Auth.Token> rotateToken(String name, Duration overlap, Optional<Duration> ttl) {
        return change(Request.of("POST", path(TOKENS, name) + "/rotate").json(withTtl(Map.of("overlap", Durations.text(overlap)), ttl)))
                .thenApply(Auth.Token::of);
    }

    public CompletableFuture<Boolean> revokeToken(String name) {
        return delete(path(TOKENS, name), NO_PRINCIPAL);
    }

    public CompletableFuture<List<Auth.Principal>> certificates() {
        return all(() -> Request.of("GET", CERTIFICATES), "items", Auth.Principal::of);
    }

    public CompletableFuture<Optional<Auth.Principal>> certificate(String name) {
        return find(Request.of("GET", path(CERTIFICATES, name)), NO_PRINCIPAL, Auth.Principal::of);
    }

    public CompletableFuture<Boolean> putCertificate(String name, String match, List<String> roles, Optional<Duration> ttl) {
        return put(Request.of("PUT", path(CERTIFICATES, name)).json(withTtl(Map.of("certificate", match, "roles", roles), ttl)));
    }

    public CompletableFuture<Boolean> deleteCertificate(String name) {
        return delete(path(CERTIFICATES, name), NO_PRINCIPAL);
    }

    public CompletableFuture<List<Auth.AuditEntry>> audit(long after) {
        return calls.send(Request.of("GET", "/v1/audit").query("after", after).query("limit", ReadOption.MAX_PAGE))
                .thenApply(reply -> Auth.AuditEntry.allOf(reply.json()));
    }

    /** Checks the name, so that it cannot select another route. */
    private static String path(String root, String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("A name or ID under " + root
                    + " must be 1 to 63 letters, digits, '.', '_' or '-', and start with a letter or digit, but is " + Json.write(name));
        }
        return root + "/" + name;
    }

    private static Map<String, Object> withTtl(Map<String, Object> fields, Optional<Duration> ttl) {
        Map<String, Object> all = new HashMap<>(fields);
        ttl.ifPresent(time -> all.put("ttl", Durations.text(time)));
        return all;
    }

    private CompletableFuture<JsonObject> read(String path) {
        return calls.send(Request.of("GET", path)).thenApply(Reply::json);
    }

    private <T> CompletableFuture<Optional<T>> find(Request request, String missing, Function<JsonObject, T> convert) {
        return Results.optional(calls.send(request).thenApply(reply -> convert.apply(reply.json())), missing);
    }

    /** Reads all pages. Leases have a cursor, and the other lists continue after a name. */
    private <T> CompletableFuture<List<T>> all(Supplier<Request> request, String field, Function<JsonObject, T> convert) {
        List<T> found = new ArrayList<>();
        Supplier<Request> page = () -> request.get().query("limit", ReadOption.MAX_PAGE);
        return Steps.run(calls, page.get(), reply -> {
            JsonObject json = reply.json();
            List<JsonObject> items = json.objects(field);
            items.forEach(item -> found.add(convert.apply(item)));
            if (!json.isTrue("more")) {
                return Optional.empty();
            }
            return Optional.of(json.has("next")
                    ? page.get().query("cursor", json.text("next"))
                    : page.get().query("after", items.get(items.size() - 1).text("name")));
        }, () -> List.copyOf(found));
    }

    private CompletableFuture<JsonObject> change(Request request) {
        return calls.send(request.once()).thenApply(AsyncCanvassAdmin::logWarning).thenApply(Reply::json);
    }

    private CompletableFuture<Boolean> put(Request request) {
        return calls.send(request.once()).thenApply(AsyncCanvassAdmin::logWarning).thenApply(reply -> reply.status() == 201);
    }

    private CompletableFuture<Boolean> delete(String path, String missing) {
        return Results.optional(change(Request.of("DELETE", path)), missing).thenApply(Optional::isPresent);
    }

    /** The cluster warns if a change has left it without an admin. */
    private static Reply logWarning(Reply reply) {
        reply.json().string("warning").ifPresent(text -> System.getLogger(CanvassAdmin.class.getName()).log(System.Logger.Level.WARNING, text));
        return reply;
    }

    private CompletableFuture<Optional<ClusterStatus.Member>> changeMember(
            String method, String path, Map<String, String> fields, MemberOption... options) {
        return change(MemberOption.apply(Request.of(method, path), fields, options))
                .thenApply(json -> json.object("member").map(ClusterStatus.Member::of));
    }

    private CompletableFuture<Optional<String>> transfer(Map<String, String> fields, MemberOption... options) {
        return change(MemberOption.apply(Request.of("POST", "/v1/cluster/leader"), fields, options)).thenApply(ClusterStatus::leader);
    }
}
