package io.canvass.kv.api;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.nimbusds.jwt.JWTClaimsSet;
import io.canvass.client.CanvassClient;
import io.canvass.client.HeldLock;
import io.canvass.client.WatchTarget;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.security.AdminFile;
import io.canvass.kv.node.security.Issuer;
import io.canvass.kv.node.security.JwtVerifier;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.node.security.TestIssuer;
import io.canvass.kv.node.service.Rights;
import io.canvass.kv.store.model.Commands;
import io.canvass.kv.store.model.Right;
import io.canvass.kv.tools.Kvctl;
import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.Credentials;
import io.canvass.kv.tools.cli.Login;
import io.canvass.proto.kv.v1.Claims;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Grant;
import io.canvass.proto.kv.v1.PrincipalPut;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Callers with a JWT on the HTTP port, whose clock the tests move. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class IdentitiesTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String JSON = "Content-Type: application/json";

    private final TestIssuer issuer = new TestIssuer();
    /** A service for many customers, which Canvass does not know. */
    private final TestIssuer shared = new TestIssuer();
    private final AtomicLong aheadMillis = new AtomicLong();
    private JwtVerifier verifier;
    private TestServer server;
    private Wire wire;
    private String admin;

    @BeforeAll
    void start(@TempDir Path folder) {
        issuer.announce("https://tokens.invalid/token");
        KvProperties settings = TestServer.settings(
                Stream.of(issuer.settings("--kv.security.authentication=true", "--kv.security.audit-writes=true",
                                "--kv.security.issuers.company.sign-in=true",
                                "--kv.security.issuers.ci.url=" + shared.url(),
                                "--kv.security.issuers.ci.audience=canvass",
                                "--kv.security.issuers.ci.ca-file=" + shared.ca(),
                                "--kv.security.issuers.ci.owner-claims=customer"))
                        .map(setting -> setting.substring("--kv.".length()))
                        .toArray(String[]::new));
        LongSupplier clock = () -> System.currentTimeMillis() + aheadMillis.get();
        verifier = new JwtVerifier(Issuer.all(settings.security()), folder, clock);
        server = TestServer.start(settings, SnapshotServer.backups(), List.of(), (store, audit) -> Security.of(
                settings.security(), () -> store.store().auth(), AdminFile.none(), Optional.of(verifier),
                clock, audit));
        wire = new Wire(server.port());
    }

    @AfterAll
    void stop() {
        server.stop();
        verifier.close();
        issuer.close();
        shared.close();
    }

    @BeforeEach
    void givenATeam() {
        aheadMillis.set(0);
        server.store().reset();
        server.store().speak(Commands.FLOOR);
        Rights rights = new Rights(server.store());
        admin = rights.token("admin", Rights.grant(Right.ADMIN, ""));
        rights.role("shop", Stream.of(Right.READ, Right.WRITE, Right.LOCK)
                .map(right -> Rights.grant(right, "shop/"))
                .toArray(Grant[]::new));
        rights.role("web", Rights.grant(Right.WRITE, "web/"));
        assertReply(identity("team", "'groups':'shop'", "shop"), 201, "team");
    }

    private static String entry(String claims, String role) {
        return "'issuer':'company','claims':{" + claims + "},'roles':['" + role + "']";
    }

    private Wire.Reply identity(String name, String claims, String role) {
        return wire.put("/v1/auth/identities/" + name, json(entry(claims, role)), JSON, admin);
    }

    private static String json(String members) {
        return "{" + members.replace('\'', '"') + "}";
    }

    private String as(String subject) {
        return as(issuer.claims(subject));
    }

    private String as(JWTClaimsSet.Builder claims) {
        return "Authorization: Bearer " + issuer.sign(claims);
    }

    private static void assertReply(Wire.Reply reply, int status, String... texts) {
        assertThat(reply.status()).as(reply.text()).isEqualTo(status);
        Stream.of(texts).forEach(text -> assertThat(reply.text()).contains(text));
    }

    @Test
    void aCallerHasTheRolesOfAllIdentitiesWhoseClaimsItHas() {
        identity("web", "'sub':'ann','verified':true,'level':'3'", "web");
        String elsewhere = json(entry("'groups':'shop'", "admin").replace("company", "other"));
        assertReply(wire.put("/v1/auth/identities/other", elsewhere, JSON, admin), 201, "no kv.security.issuers.other");
        String ann = as(issuer.claims("ann").claim("verified", true).claim("level", 3));

        assertReply(wire.put("/v1/kv/web/a", "", ann), 201);
        assertReply(wire.put("/v1/kv/shop/a", "", ann), 201);
        assertReply(wire.get("/v1/auth/whoami", ann), 200, "company/ann", "\"identities\":[\"team\",\"web\"]");
        assertReply(wire.put("/v1/kv/web/a", "", as("ann")), 403, "'company/ann' lacks");
        wire.delete("/v1/auth/identities/web", admin);
        assertReply(wire.put("/v1/kv/web/a", "", ann), 403);
        wire.put("/v1/auth/identities/web", json(entry("'sub':'ann'", "web") + ",'ttl':'10m'"), JSON, admin);
        assertReply(wire.put("/v1/kv/web/a", "", ann), 200);
        aheadMillis.set(Duration.ofMinutes(10).toMillis());
        assertReply(wire.put("/v1/kv/web/a", "", ann), 403);
    }

    @Test
    void aStrangerLearnsWhatToDeclareAndNothingAboutTheCluster() {
        for (String path : List.of("/v1/kv/shop/a", "/v1/version", "/v1/watch?prefix=shop/")) {
            Wire.Reply reply = wire.get(path, as(issuer.claims("eve").claim("groups", "shopping")));
            assertReply(reply, 403, "issuer 'company'", "sub='eve'", "groups");
            assertThat(reply.toString() + reply.text()).doesNotContain("kv-2");
        }
        assertReply(wire.put("/v1/kv/shop/a", "", as(issuer.claims("ann").audience("other"))), 401, "audience");
        assertThat(server.store().contents()).isEmpty();
    }

    @Test
    void leasesResultsAndAuthorsBelongToTheSubject() {
        String lease = wire.json("/v1/leases", json("'ttl':'1h'"), as("ann")).json().path("id").asString();
        String twin = as(issuer.claims("bob").claim("email", "ann"));
        assertReply(wire.put("/v1/kv/shop/l?lease=" + lease, "", twin), 404);
        assertReply(wire.put("/v1/kv/shop/l?lease=" + lease, "", as("ann")), 201);

        String longest = "c".repeat(247);
        for (String caller : List.of(as("ann"), as("ann"), twin, as("admin"), as(longest))) {
            wire.put("/v1/kv/shop/a", "v", "Idempotency-Key: \"k\"", caller);
        }
        assertThat(wire.get("/v1/kv/shop/a?history=true", admin).json().findValuesAsString("author"))
                .containsExactly("company/" + longest, "company/admin", "company/ann", "company/ann");
        await().atMost(PATIENCE).until(() -> wire.get("/v1/audit?limit=1000", admin).text().contains(longest));
        assertThat(wire.get("/v1/audit?limit=1000", admin).text() + server.store().commands()).doesNotContain("eyJ");
    }

    @Test
    void aWatchAndALockWaiterOutliveTheirToken() throws Exception {
        AtomicReference<String> token = new AtomicReference<>(issuer.token("ann"));
        String next = issuer.sign(issuer.claims("ann").claim("exp", Instant.now().getEpochSecond() + 86_400));
        String lock = "/v1/locks/shop/l";
        JsonNode holder = wire.put(lock, json("'owner':'first','ttl':'1h'"), JSON, admin).json();
        List<Long> revisions = new CopyOnWriteArrayList<>();
        String url = "http://127.0.0.1:" + server.port();
        try (CanvassClient client = CanvassClient.builder().nodes(url).token(token::get).timeout(PATIENCE).build();
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            client.watch(WatchTarget.key("shop/a"), (revision, _) -> revisions.add(revision));
            Future<Optional<HeldLock>> held = threads.submit(() -> client.lock("shop/l").acquire(PATIENCE));
            long place = await().atMost(PATIENCE)
                    .until(() -> wire.get(lock, admin).json().at("/waiting/0/token").asLong(0), found -> found > 0);

            String old = token.getAndSet(next);
            aheadMillis.set(Duration.ofHours(2).toMillis());
            assertReply(wire.get("/v1/kv/shop/a", "Kv-Token: " + old), 401, "expired at");
            long revision = wire.put("/v1/kv/shop/a", "", admin).json().path("revision").asLong();
            wire.delete(lock, "If-Match: \"" + holder.path("token") + "\"", admin);

            assertThat(held.get().orElseThrow().token()).isEqualTo(place);
            await().atMost(PATIENCE).until(() -> revisions.equals(List.of(revision)));
        }
    }

    @Test
    void anIdentityNeedsClaimsWithinTheLimitsAndItsOwnName() {
        String most = IntStream.range(0, 16).mapToObj(n -> "'c" + n + "':'v'").collect(Collectors.joining(","));
        for (String claims : List.of("", "'aud':'canvass'", "'sub':''", "'sub':null", "'sub':['a']", "'a':'1','a':'2'",
                most + ",'a':'b'", "'a':'" + "b".repeat(1024) + "'")) {
            assertReply(identity("bad", claims, "shop"), 400);
            String declared = json("'identities':[{'name':'bad'," + entry(claims, "shop") + "}]");
            assertReply(wire.json("/v1/auth/apply", declared, admin), 400);
        }
        assertReply(identity("admin", "'sub':'ann'", "shop"), 409);
        assertReply(identity("team", most, "shop"), 200);
        assertReply(identity("team", "'a':'" + "b".repeat(1023) + "'", "shop"), 200);
        assertThat(wire.get("/v1/auth/identities", admin).json().findValuesAsString("name")).containsExactly("team");
        assertThat(wire.get("/v1/auth/certificates", admin).json().path("items")).isEmpty();
    }

    @Test
    void aDeclarationKeepsTheIdentityThatMakesItsCallerAnAdmin() {
        identity("ops", "'sub':'ann'", "admin");
        String demoted = json("'identities':[{'name':'ops'," + entry("'sub':'ann'", "shop") + "}]");
        assertReply(wire.json("/v1/auth/apply", demoted, as("ann")), 400, "would lose its admin role");

        String moved = json("'identities':[{'name':'team'," + entry("'sub':'bob'", "web") + "}]");
        assertReply(wire.json("/v1/auth/apply?prune=true", moved, as("ann")), 200, "matches company {sub=bob}");
        assertReply(wire.json("/v1/auth/apply", moved, as("ann")), 200, "\"changes\":[]");
        assertThat(server.store().store().auth().principals()).containsOnlyKeys("ops", "team");
        assertReply(wire.put("/v1/kv/web/a", "", as("bob")), 201);
    }

    private Wire.Reply whoami(Map<String, ?> claims) {
        JWTClaimsSet.Builder all = issuer.claims("bob").claim("groups", null);
        claims.forEach(all::claim);
        return wire.get("/v1/auth/whoami", as(all));
    }

    @Test
    void anUnverifiedClaimGivesNeitherARoleNorAName() {
        Map.of("email_verified", "email", "xms_edov", "email", "phone_number_verified", "phone_number",
                "https://a.example/email_verified", "https://a.example/email").forEach((flag, claim) -> {
            identity("carol", "'" + claim + "':'carol'", "admin");
            for (Object no : List.of(false, "false", "False", 0, List.of("false"))) {
                assertReply(whoami(Map.of(claim, "carol", flag, no)), 403, "company/bob", claim + " is not verified");
            }
            assertReply(whoami(Map.of(claim, "carol", flag, true)), 200);
            assertReply(whoami(Map.of(claim, "carol")), 200);
        });
        identity("carol", "'user.email':'carol'", "admin");
        assertReply(whoami(Map.of("user", Map.of("email", "carol", "email_verified", false))), 403);

        wire.put("/v1/kv/shop/a", "", as(issuer.claims("bob").claim("email", "carol").claim("email_verified", false)));
        assertThat(wire.get("/v1/kv/shop/a?history=true", admin).json().findValuesAsString("author"))
                .containsExactly("company/bob");
    }

    @Test
    void anIdentityOfOnlyEditableClaimsGivesAWarning() {
        for (String claims : List.of("'email':'a'", "'preferred_username':'a','aud':'canvass'", "'custom:team':'a'",
                "'name':'a','email_verified':true", "'email':'a','email_verified':false", "'address.country':'a'")) {
            assertReply(identity("team", claims, "shop"), 200, "edit their profile to match 'team'");
            String declared = json("'identities':[{'name':'new'," + entry(claims, "shop") + "}]");
            assertReply(wire.json("/v1/auth/apply?dry-run=true", declared, admin), 200, "profile to match 'new'");
        }
        for (String claims : List.of("'sub':'a'", "'azp':'job'", "'email':'a','email_verified':true",
                "'name':'a','groups':'b'")) {
            assertThat(identity("team", claims, "shop").text()).contains("authRevision").doesNotContain("warning");
        }
    }

    private static String ofJob(String claims) {
        return entry(claims, "web").replace("company", "ci");
    }

    private Wire.Reply job(String claims) {
        return wire.put("/v1/auth/identities/job", json(ofJob(claims)), JSON, admin);
    }

    private Wire.Reply whoIsJob(String subject, Map<String, ?> claims) {
        JWTClaimsSet.Builder all = shared.claims(subject);
        claims.forEach(all::claim);
        return wire.get("/v1/auth/whoami", "Authorization: Bearer " + shared.sign(all));
    }

    @Test
    void anIdentityWithoutAnOwnerIsRefusedBeforeAnyChange() {
        long revision = server.store().store().auth().revision();
        for (String claims : List.of("'kubernetes.io.serviceaccount.name':'shop'", "'environment':'production'",
                "'projectName':'shop','environmentName':'production'", "'groups_direct':'shop','ref':'main'",
                "'groups':'shop'", "'a_later_claim':'a'")) {
            assertReply(job(claims), 400, "Other tenants", "'job'", "Also require");
            String declared = json("'roles':[{'name':'new','rights':[{'right':'monitor'}]}],"
                    + "'identities':[{'name':'job'," + ofJob(claims) + "}]");
            for (String query : List.of("", "?dry-run=true")) {
                assertReply(wire.json("/v1/auth/apply" + query, declared, admin), 400, "Other tenants", "'job'");
            }
        }
        assertReply(job("'project':'shop'"), 400, "kv.security.issuers.ci.single-tenant=true", "owner-claims");
        assertThat(server.store().store().auth().revision()).isEqualTo(revision);
    }

    @Test
    void theSettingsOfAnIssuerSayWhoOwnsItsTokens() {
        assertReply(identity("project", "'project':'shop'", "web"), 201);
        assertReply(whoami(Map.of("project", "shop")), 200, "[\"project\"]");

        assertReply(job("'customer':'example','project':'shop'"), 201);
        assertReply(whoIsJob("a", Map.of("customer", "example", "project", "shop")), 200, "[\"job\"]");
        assertReply(whoIsJob("a", Map.of("customer", "other", "project", "shop")), 403);
    }

    @Test
    void aGroupAtGitLabAdmitsItsPeopleAndNotTheJobsThatTheyStart() {
        assertReply(job("'groups_direct':'example/shop'"), 201);
        Map<String, ?> member = Map.of("groups_direct", List.of("example/shop"));
        assertReply(whoIsJob("1045", member), 200);
        assertReply(whoIsJob("project_path:other/app:ref_type:branch:ref:main", member), 403);
    }

    @Test
    void aStoredIdentityWithoutAnOwnerMatchesNothingAndIsListedSo(@TempDir Path folder) throws IOException {
        server.store().apply(Command.newBuilder()
                .setPrincipalPut(PrincipalPut.newBuilder().setName("job").addRole("web")
                        .setClaims(Claims.newBuilder().setIssuer("ci").putRequired("projectName", "shop")))
                .build());
        assertThat(server.store().store().auth().principals()).containsKey("job");
        assertReply(whoIsJob("a", Map.of("projectName", "shop")), 403, "matches no identity");

        Path token = Files.writeString(folder.resolve("token"), admin.substring(admin.lastIndexOf(' ')));
        StringWriter out = new StringWriter();
        assertThat(Kvctl.run(new PrintWriter(out), new PrintWriter(Writer.nullWriter()),
                "identity", "list", "--url=http://127.0.0.1:" + server.port(), "--token-file=" + token)).isZero();
        assertThat(out.toString().lines().filter(line -> line.contains("matches nothing; also require customer")))
                .singleElement().asString().startsWith("job ");

        assertReply(job("'projectName':'shop','organizationId':'7'"), 200);
        assertReply(whoIsJob("a", Map.of("projectName", "shop", "organizationId", "7")), 200, "[\"job\"]");
    }

    @Test
    void onlyTheNamespaceCanBeAny() {
        identity("pods", "'kubernetes.io.serviceaccount.name':'cart','kubernetes.io.namespace':'*'", "web");
        identity("star", "'groups':'*'", "web");
        for (String name : List.of("cart", "other")) {
            Map<String, ?> pod = Map.of("namespace", "a", "serviceaccount", Map.of("name", name));
            assertReply(whoami(Map.of("kubernetes.io", pod, "groups", "a")), name.equals("cart") ? 200 : 403);
        }
    }

    /** The login's own clock says that its token is good for an hour. */
    private Login refusedLogin(Path file, String refreshToken) throws IOException {
        long expiry = Instant.now().getEpochSecond() - 3600;
        String refused = issuer.sign(issuer.claims("ann").claim("iat", expiry - 3600).claim("exp", expiry));
        new Login(file).begin(issuer.url(), "canvass", "openid", issuer.ca().toString(),
                JsonNodeFactory.instance.objectNode().put("id_token", refused).put("refresh_token", refreshToken));
        return new Login(file);
    }

    @Test
    void bothClientsOfKvctlRenewARefusedLoginOnce(@TempDir Path folder) throws IOException {
        URI url = URI.create("http://127.0.0.1:" + server.port());
        Consumer<Login> plain = login -> {
            try (ClusterClient client = new ClusterClient(url, PATIENCE, new Credentials(Optional.empty(), login))) {
                client.change("PUT", "/v1/kv/shop/a", Map.of("a", "b"));
            }
        };
        Consumer<Login> forKeys = login -> {
            try (CanvassClient client =
                    CanvassClient.builder().nodes(url.toString()).token(login).timeout(PATIENCE).build()) {
                client.put("shop/a", "b");
            }
        };
        AtomicLong renewals = new AtomicLong();
        AtomicReference<String> audience = new AtomicReference<>();
        issuer.announce(issuer.url() + "/token");
        issuer.routes.put("/token", _ -> json("'id_token':'"
                + issuer.sign(issuer.claims("ann" + renewals.incrementAndGet()).audience(audience.get())) + "'"));
        try {
            for (Consumer<Login> write : List.of(plain, forKeys)) {
                Path file = folder.resolve("login");
                renewals.set(0);
                audience.set("canvass");
                write.accept(refusedLogin(file, "r"));
                write.accept(new Login(file));
                assertThat(renewals).as("the next command has the new token").hasValue(1);

                assertThatThrownBy(() -> write.accept(refusedLogin(file, ""))).hasMessageContaining("expired");
                audience.set("another");
                assertThatThrownBy(() -> write.accept(refusedLogin(file, "r"))).hasMessageContaining("audience");
                assertThat(renewals).hasValue(2);
            }
            assertThat(wire.get("/v1/kv/shop/a?history=true", admin).json().findValuesAsString("author")).hasSize(4);
        } finally {
            issuer.announce("https://tokens.invalid/token");
        }
    }

    @Test
    void aDottedNameLeadsIntoObjectsUnlessAClaimHasThatName() {
        identity("role", "'realm_access.roles':'editor'", "web");
        identity("pods", "'kubernetes.io.serviceaccount.uid':'7'", "web");
        Map<String, ?> editor = Map.of("roles", List.of("a", "editor"));
        assertReply(whoami(Map.of("realm_access", editor)), 200, "[\"role\"]");
        assertReply(whoami(Map.of("kubernetes.io", Map.of("serviceaccount", Map.of("uid", "7")))), 200, "pods");
        assertReply(whoami(Map.of("realm_access.roles", "editor", "realm_access", Map.of("roles", "a"))), 200);
        assertReply(whoami(Map.of("realm_access.roles", "a", "realm_access", editor)), 403, "realm_access.roles='a'");
        assertReply(whoami(Map.of("realm_access", List.of(editor), "roles", "editor")), 403);
        assertReply(whoami(Map.of("groups", Map.of("shop", true))), 403, "groups is an object with [groups.shop]");
    }

    @Test
    void aRefusalShowsOnlyTheCallersValuesOfTheClaimsThatMatter() {
        identity("hidden", "'ref':'hidden','level':'hidden','groups':'hidden'", "web");
        wire.put("/v1/auth/identities/far", json(entry("'nonce':'a'", "web").replace("company", "far")), JSON, admin);
        assertThat(whoami(Map.of("groups", List.of("/b", "/a\n"), "ref", 7, "nonce", "n")).json().path("detail")
                .asString())
                .contains("sub='bob'; groups='/a\\u{a}', '/b'; ref='7'; level is missing.")
                .doesNotContain("hidden", "shop", "team", "nonce");

        assertReply(whoami(Map.of("ref", "r".repeat(194))), 403, "r';");
        assertReply(whoami(Map.of("ref", "r".repeat(195))), 403, "r...;");
        identity("many", "'a':'1','b':'1','c':'1','z':'1'", "web");
        assertReply(whoami(Map.of()), 403, "z is missing.");
        identity("more", "'d':'1'", "web");
        assertReply(whoami(Map.of("z", "mine")), 403, "z='mine'", "; and 1 more.");
    }

    @Test
    void pruningRemovesAGroupOfTheCallerOrChangesNothing() {
        identity("staff", "'groups':'staff'", "admin");
        String narrowed = json("'identities':[{'name':'ops'," + entry("'groups':'ops'", "admin") + "}]");
        String ann = as(issuer.claims("ann").claim("groups", List.of("staff", "shop", "ops")));
        assertReply(wire.json("/v1/auth/apply?prune=true", narrowed, ann), 400, "'staff'", "would be pruned");
        assertThat(server.store().store().auth().principals()).containsOnlyKeys("admin", "staff", "team");

        assertReply(wire.json("/v1/auth/apply", narrowed, ann), 200);
        assertReply(wire.json("/v1/auth/apply?prune=true", narrowed, ann), 200);
        assertThat(server.store().store().auth().principals()).containsOnlyKeys("ops");
        assertReply(wire.get("/v1/auth/tokens", as("bob")), 403);
    }

    @Test
    void theCallersGroupCanLeaveItsFileOnlyAfterItsSuccessorHasCome() {
        server.store().speak(Commands.NEWEST_VERSION);
        String name = "Kv-Declaration-Name: people";
        String staff = "{'name':'staff'," + entry("'groups':'staff'", "admin") + "}";
        String ops = "{'name':'ops'," + entry("'groups':'ops'", "admin") + "}";
        String ann = as(issuer.claims("ann").claim("groups", List.of("staff", "ops")));
        assertReply(wire.json("/v1/auth/apply", json("'identities':[" + staff + "]"), admin, name), 200);
        assertReply(wire.get("/v1/auth/identities/staff", admin), 200, "\"declaredBy\":[\"people\"]");
        assertReply(wire.json("/v1/auth/apply", json("'identities':[" + ops + "]"), ann, name), 400, "left the file");
        assertReply(wire.json("/v1/auth/apply", json("'identities':[" + ops + "," + staff + "]"), ann, name), 200);
        assertReply(wire.json("/v1/auth/apply", json("'identities':[" + ops + "]"), ann, name), 200);
        assertThat(server.store().store().auth().principals()).containsOnlyKeys("admin", "ops", "team");
    }

    @Test
    void aMistypedClaimOrIssuerDoesNotLockItsAdminOut() {
        identity("ops", "'groups':'staff'", "admin");
        long revision = server.store().store().auth().revision();
        for (String mistyped : List.of(entry("'groups':'staf'", "admin"), entry("'group':'staff'", "admin"),
                entry("'groups':'staff'", "admin").replace("company", "compny"))) {
            assertReply(wire.put("/v1/auth/identities/ops", json(mistyped), JSON, as("ann")), 400, "no longer match");
            String declared = json("'identities':[{'name':'ops'," + mistyped + "}]");
            assertReply(wire.json("/v1/auth/apply", declared, as("ann")), 400, "no longer match", "sub='ann'");
        }
        assertThat(server.store().store().auth().revision()).isEqualTo(revision);

        assertReply(wire.put("/v1/auth/identities/ops", json(entry("'sub':'ann'", "admin")), JSON, as("ann")), 200);
        identity("second", "'groups':'staff'", "admin");
        assertReply(wire.put("/v1/auth/identities/ops", json(entry("'sub':'bob'", "admin")), JSON, as("ann")), 200);
    }

    @Test
    void theConsoleMayCallTheIssuerAndItsTokenEndpoint() {
        assertReply(wire.get("/v1/auth/whoami", as("ann")), 200);
        assertThat(wire.get("/ui/").header("Content-Security-Policy").orElseThrow())
                .contains("; connect-src 'self' " + issuer.url() + " https://tokens.invalid;");
    }

    @Test
    @Tag("full")
    void watchesAWaiterAndAPullGoOnWhenALateTokenArrives(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("token"), issuer.token("ann"));
        String lock = "/v1/locks/shop/late";
        JsonNode holder = wire.put(lock, json("'owner':'first','ttl':'1h'"), JSON, admin).json();
        wire.put("/v1/kv/shop/a", "", admin);
        List<Long> revisions = new CopyOnWriteArrayList<>();
        AtomicReference<Optional<String>> leader = new AtomicReference<>(Optional.empty());
        String url = "http://127.0.0.1:" + server.port();
        PrintWriter out = new PrintWriter(Writer.nullWriter());
        Thread pull = Thread.ofPlatform().start(() -> Kvctl.run(out, out,
                "pull", "shop/", folder + "/pulled", "--watch", "--url=" + url, "--token-file=" + file));
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                CanvassClient client = CanvassClient.builder().nodes(url).tokenFile(file).timeout(PATIENCE).build()) {
            client.watch("shop/", (revision, _) -> revisions.add(revision));
            client.lock("shop/late").watchHolder(leader::set);
            Future<Optional<HeldLock>> held = threads.submit(
                    () -> client.lock("shop/late").ttl(Duration.ofHours(1)).acquire(Duration.ofMinutes(5)));
            long place = await().atMost(PATIENCE)
                    .until(() -> wire.get(lock, admin).json().at("/waiting/0/token").asLong(0), found -> found > 0);
            await().atMost(PATIENCE).until(() -> Files.exists(folder.resolve("pulled/a")));

            aheadMillis.set(Duration.ofHours(2).toMillis());
            List<Long> missed = Stream.of("b", "c")
                    .map(key -> wire.put("/v1/kv/shop/" + key, "", admin).json().path("revision").asLong())
                    .toList();
            await().atMost(PATIENCE).until(() -> wire.get("/v1/audit?limit=1000", admin).json().findParents("path")
                    .stream()
                    .filter(entry -> entry.toString().matches(".*PUT.*/v1/heartbeat.*expired at.*"))
                    .count() >= 3);
            assertThat(revisions).isEmpty();
            Files.writeString(file, issuer.sign(issuer.claims("ann").claim("exp", Integer.MAX_VALUE * 2L)));
            wire.delete(lock, "If-Match: \"" + holder.path("token") + "\"", admin);

            assertThat(held.get().orElseThrow().token()).isEqualTo(place);
            await().atMost(PATIENCE).until(() -> revisions.equals(missed) && Files.exists(folder.resolve("pulled/c"))
                    && !Optional.of("first").equals(leader.get()));
            wire.delete("/v1/auth/identities/team", admin);
            assertThat(pull.join(PATIENCE)).as("a deleted identity is no outage").isTrue();
        } finally {
            pull.interrupt();
        }
    }

    @Test
    void aDeclaredTokenMayLookLikeAJwt() {
        String token = issuer.sign(issuer.claims("eve").audience("other"));
        wire.json("/v1/auth/apply", json("'tokens':[{'name':'old','roles':['web'],'token':'" + token + "'}]"), admin);
        assertReply(wire.get("/v1/auth/whoami", "Kv-Token: " + token), 200, "token:old");
    }
}
