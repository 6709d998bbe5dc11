package io.canvass.kv.wholeservice.kvctl;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.canvass.kv.api.TestServer;
import io.canvass.kv.api.Wire;
import io.canvass.kv.node.replication.ReplicationException;
import io.canvass.kv.node.security.TokenIndex;
import io.canvass.kv.node.security.Tokens;
import io.canvass.kv.node.service.LocalStore;
import io.canvass.kv.node.service.Rights;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.AuthState;
import io.canvass.kv.store.model.Commands;
import io.canvass.kv.store.model.Principal;
import io.canvass.kv.store.model.Principal.Credential;
import io.canvass.kv.store.model.Right;
import io.canvass.kv.tools.Kvctl;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.proto.kv.v1.AuthEdit;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Result;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Declared access, from the file to the rights of a request. */
@Tag("full")
class AccessCommandTest {
    private static final String SECRET = "0123456789abcdef".repeat(2);
    private static final String LONGEST = "+/=~".repeat(128);
    private static final String ADMIN = Rights.ADMIN.substring("Authorization: Bearer ".length());
    private static final String FILE = """
            roles:
              - name: app
                rights: [{right: write, prefix: app/}]
              - name: no
                rights: [{right: write, prefix: 010}, {right: read, key: é}]
            tokens:
              - {name: web, roles: [app], tokenFile: web.token}
            """;
    private static final String NAMED = "name: shop\n" + FILE;

    private static TestServer server;
    private Wire http;
    private Rights rights;
    private String output = "";

    @TempDir
    private Path folder;

    @BeforeAll
    static void start() {
        server = TestServer.guarded();
    }

    @AfterAll
    static void stop() {
        server.stop();
    }

    @BeforeEach
    void reset() throws IOException {
        http = new Wire(server.port());
        rights = new Rights(server.store());
        server.store().reset();
        server.store().speak(Commands.NEWEST_VERSION);
        write("caller", ADMIN);
        write("web.token", SECRET + "\n");
    }

    @Test
    void theManualsFileIsPreviewedAppliedAndThenChangesNothing() throws IOException {
        String page = Files.readString(Path.of("../docs/operate/security.md"));
        String[] blocks = page.substring(page.indexOf("## Declared access")).split("```\\w*\n", -1);
        applied(blocks[1], "--dry-run");
        assertThat(output).contains("+write prefix 'app/'", "Dry run");
        assertThat(server.store().commands()).isEmpty();

        applied(blocks[1]);
        assertThat(blocks[3]).endsWith("access.yaml\n" + output);
        assertThat(put(SECRET, "app/a")).isEqualTo(201);
        assertThat(put(SECRET, "other")).isEqualTo(403);
        assertThat(put(SECRET + "0", "app/a")).isEqualTo(401);
        assertThat(server.store().commands().toString()).doesNotContain(SECRET);
        assertThat(http.get("/v1/audit?limit=1000", Rights.ADMIN).text()).contains("apply?create=certificate:batch").doesNotContain(SECRET);

        applied(blocks[1], "--prune", "--json");
        assertThat(output).matches("\\{\"dryRun\":false,\"changes\":\\[],\"declaredBy\":\"\\S+\"}\n");
        assertThat(auth().revision()).isEqualTo(3);

        applied(blocks[1].replace("dns:batch", "dns:jobs"));
        assertThat(auth().ofCertificate("dns:jobs.example.net")).isPresent();
    }

    @Test
    void anExpiryCanHaveTheSpacesAndZonesOfOtherPrograms() throws IOException {
        applied(FILE.replace("[app]", "[app], expiresAt: '2040-01-01T00:00:00Z'"));
        for (String time : List.of("00:00:00+00:00", "01:00:00.000000000 +01:00", "00:00:00 Z", "02:00:00+02",
                "05:30:00 +0530", "00:00:00 UTC")) {
            applied(FILE.replace("[app]", "[app], expiresAt: 2040-01-01 " + time + " "));
            assertThat(output).as(time).contains("already matches");
        }
        refused(FILE.replace("[app]", "[app], expiresAt: '2040-01-01 00:00:00'"), "with its zone");
        refused(FILE.replace("[app]", "[app], expiresAt: '2040-02-30 00:00:00Z'"), "'expiresAt'");
    }

    @Test
    void aTokenKeepsItsIdentityAndItsOverlapThroughEveryChange() throws IOException {
        applied(FILE);
        long since = auth().principal("web").orElseThrow().since();
        write("web.token", LONGEST);
        applied(FILE);
        String changed = FILE.replace("[app]", "[no], expiresAt: '2999-01-01T00:00:00+02:00'");
        applied(changed);
        assertThat(List.of(put(SECRET, "010a"), put(LONGEST, "010b"), put(LONGEST, "app/a"))).containsExactly(201, 201, 403);

        applied(changed, "--overlap", "0s");
        assertThat(List.of(put(SECRET, "010c"), put(LONGEST, "010d"))).containsExactly(401, 201);
        applied(changed, "--overlap", "0s");
        assertThat(output).contains("already matches");
        assertThat(auth().principal("web").orElseThrow().since()).isEqualTo(since);

        applied(changed.replace("2999", "2001"));
        assertThat(put(LONGEST, "010e")).isEqualTo(401);
    }

    @ParameterizedTest
    @CsvSource({"[app], [no]", "prefix: app/, prefix: 010"})
    void aCredentialThatIsReplacedAtOnceNeverSharesRightsWithItsSuccessor(String from, String to) throws IOException {
        String file = FILE + "certificates: [{name: batch, roles: [app], certificate: 'dns:old'}]";
        applied(file);
        write("web.token", LONGEST);

        List<AuthState> states = statesDuring(file.replace(from, to).replace("dns:old", "dns:new"), "--overlap", "0s");

        assertThat(states).noneMatch(state -> mayWrite(state, SECRET, "010") || mayWrite(state, LONGEST, "app/"));
        assertThat(states).noneMatch(state -> mayWrite(state, "dns:old", "010") || mayWrite(state, "dns:new", "app/"));
        assertThat(List.of(LONGEST, "dns:new")).allMatch(credential -> mayWrite(auth(), credential, "010"));
    }

    @Test
    void aTokenThatLeavesARoleKeepsItsRightsAndNeverGetsThatRolesNewOnes() throws IOException {
        applied(FILE);

        assertThat(statesDuring(FILE.replace("app/", "secret/").replace("010", "app/").replace("[app]", "[no]")))
                .allMatch(state -> mayWrite(state, SECRET, "app/") && !mayWrite(state, SECRET, "secret/"));
    }

    @Test
    void aTokenKeepsItsOldRoleUntilItsNewOneIsReady() throws IOException {
        String batch = "certificates: [{name: batch, roles: [no], certificate: 'dns:batch'}]";
        applied(FILE + batch);

        assertThat(statesDuring(FILE.replace("010", "app/").replace("[app]", "[no]") + batch.replace("[no]", "[app]")))
                .allMatch(state -> mayWrite(state, SECRET, "app/") && !mayWrite(state, SECRET, "010"));
    }

    @Test
    void principalsThatSwapRolesNeverGetEachOthersRights() throws IOException {
        String batch = "certificates: [{name: batch, roles: [no], certificate: 'dns:batch'}]";
        applied(FILE + batch);

        assertThat(statesDuring(FILE.replace("app/", "jobs/").replace("010", "web/").replace("[app]", "[no]") + batch.replace("[no]", "[app]")))
                .noneMatch(state -> mayWrite(state, SECRET, "jobs/") || mayWrite(state, SECRET, "010"))
                .noneMatch(state -> mayWrite(state, "dns:batch", "web/") || mayWrite(state, "dns:batch", "app/"))
                .last().matches(state -> mayWrite(state, SECRET, "web/") && mayWrite(state, "dns:batch", "jobs/"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCertificateIsReplacedAfterEtcdsApiTookItsRoleOrMadeItRoot(boolean root) throws IOException {
        String file = FILE + "certificates: [{name: batch, roles: [app], certificate: 'dns:old'}]";
        applied(file);
        AuthEdit.Membership.Builder batch = AuthEdit.Membership.newBuilder().setPrincipal("batch");
        AuthEdit.Builder edit = root ? AuthEdit.newBuilder().setGrantRole(batch.setRole("root")) : AuthEdit.newBuilder().setRevokeRole(batch.setRole("app"));
        assertThat(server.store().apply(Command.newBuilder().setAuthEdit(edit).build()).hasAuthChanged()).isTrue();

        applied(file.replace("dns:old", "dns:new"));

        assertThat(output).doesNotContain("repeated");
        assertThat(auth().ofCertificate("dns:new").orElseThrow().roles()).containsExactly("app");
        assertThat(mayWrite(auth(), "dns:new", "app/")).isTrue();
    }

    @Test
    void anOverlapOrATokenEndsBeforeItGainsRights() throws IOException {
        applied(FILE);
        write("web.token", LONGEST);
        applied(FILE);

        assertThat(statesDuring(FILE.replace("[app]", "[app, no]"), "--overlap", "0s"))
                .allMatch(state -> !mayWrite(state, SECRET, "010") && mayWrite(state, LONGEST, "app/"));
        assertThat(statesDuring(FILE.replace("app/", "more/").replace("[app]", "[app], expiresAt: '2001-01-01T00:00:00Z'")))
                .noneMatch(state -> mayWrite(state, LONGEST, "more/"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, ApplyLimits.MAX_PREVIOUS_SECRETS})
    void changesOfTheExpiryEndNoOverlap(int rotations) throws IOException {
        List<String> secrets = IntStream.rangeClosed(0, rotations).mapToObj(i -> SECRET + i).toList();
        for (String secret : secrets) {
            write("web.token", secret);
            applied(FILE);
        }
        Credential.Token before = (Credential.Token) auth().principal("web").orElseThrow().credential();

        for (int year = 2990; year < 2999; year++) {
            assertThat(statesDuring(FILE.replace("[app]", "[app], expiresAt: '" + year + "-01-01T00:00:00Z'")))
                    .allMatch(state -> secrets.stream().allMatch(secret -> mayWrite(state, secret, "app/")));
        }

        Principal after = auth().principal("web").orElseThrow();
        assertThat(Instant.ofEpochMilli(after.expiresMillis())).isEqualTo("2998-01-01T00:00:00Z");
        assertThat(((Credential.Token) after.credential()).sha256()).isEqualTo(before.sha256());
        assertThat(((Credential.Token) after.credential()).previous()).containsAll(before.previous());
    }

    @Test
    void aSecondRotationAfterChangesOfTheExpiryKeepsTheFirstOverlap() throws IOException {
        applied(FILE);
        write("web.token", LONGEST);
        for (int year = 2990; year < 2990 + ApplyLimits.MAX_PREVIOUS_SECRETS; year++) {
            applied(FILE.replace("[app]", "[app], expiresAt: '" + year + "-01-01T00:00:00Z'"));
        }
        write("web.token", SECRET + "3");
        applied(FILE);

        assertThat(List.of(put(SECRET, "app/a"), put(LONGEST, "app/b"), put(SECRET + "3", "app/c"))).containsOnly(201);
    }

    @Test
    void anIssuedTokenIsAdoptedAndItsSecretPartIsNoToken() throws IOException {
        rights.role("app", Rights.grant(Right.WRITE, "app/"));
        String token = rights.token("web", List.of("app"), 0).split(" ", -1)[2];
        write("web.token", token);
        applied(FILE);
        assertThat(output).containsPattern("adopt +token +web").doesNotContainPattern("(create|update) +token");
        assertThat(List.of(put(token, "app/a"), put(token.substring("cvt_web.".length()), "app/a"))).containsExactly(201, 401);
    }

    @Test
    void pruningSparesTheCallerAndUsers() throws IOException {
        write("caller", rights.token("me", Rights.grant(Right.ADMIN, "")).split(" ", -1)[2]);
        rights.token("old", Rights.grant(Right.READ, ""));
        rights.role("pg", Rights.grant(Right.READ, ""));
        server.store().apply(Command.newBuilder()
                .setAuthEdit(AuthEdit.newBuilder().setAddUser(AuthEdit.User.newBuilder().setName("patroni").addRole("pg")))
                .build());
        applied(FILE);
        assertThat(auth().principals()).containsOnlyKeys("me", "old", "patroni", "web");

        String renamed = FILE.replace("name: web", "name: shop");
        refused("name: other\n" + renamed, "also the token of 'web'");
        applied(renamed, "--prune");
        assertThat(auth().principals()).containsOnlyKeys("me", "patroni", "shop");
        assertThat(auth().roles()).containsOnlyKeys("me", "pg", "app", "no");
        assertThat(put(SECRET, "app/a")).isEqualTo(201);
    }

    @Test
    void theCallerCanRotateItsOwnTokenButNotLockItselfOut() throws IOException {
        write("caller", rights.token("web", Rights.grant(Right.ADMIN, "")).split(" ", -1)[2]);
        rights.role("old", Rights.grant(Right.READ, ""));
        refused(FILE, "another admin");
        refused("roles: [{name: web, rights: [{right: monitor}]}]", "another admin");
        refused(FILE.replace("[app]", "[web], expiresAt: '2001-01-01T00:00:00Z'"), "another admin");
        applied(FILE.replace("[app]", "[web]"), "--prune", "--overlap", "0s");
        assertThat(auth().roles()).doesNotContainKey("old");
        assertThat(put(SECRET, "any")).isEqualTo(201);
    }

    @Test
    void aMistakeAnywhereChangesNothing() throws IOException {
        refused("", "empty");
        refused(FILE + "tokens: []", "duplicate");
        refused(FILE + "users: []", "'users'");
        refused(FILE + "certificates: &a [*a]", "nested");
        refused(FILE.replace("010", ""), "roles[1].rights[0].prefix has no value");
        refused(FILE.replace("right: read", "right: reed"), "roles[1].rights[1].right");
        refused(FILE.replace("right: write, prefix: 010", "right: admin, prefix: a"), "must not have a prefix");
        refused(FILE.replace("name: no", "name: app"), "twice");
        refused(FILE.replace("[app]", "[ap]"), "the role 'ap'");
        refused(FILE.replace("[app]", "[]"), "1 to 16");
        refused(FILE.replace("[app]", "[app], expiresAt: 01/02/2040"), "'expiresAt'");
        refused(FILE.replace("web.token", "none"), "no such file");
        refused(FILE.replace("tokenFile: web.token", "token: " + SECRET), "'tokenFile'");
        refused(FILE + "  - {name: two, roles: [app], tokenFile: web.token}", "also the token of 'web'");
        refused(FILE + "certificates: [{name: web, roles: [app], certificate: 'dns:a'}]", "twice");
        refused(FILE + "certificates: [{name: c, roles: [app], certificate: a}]", "must begin with");
        rights.token("c", Rights.grant(Right.READ, ""));
        refused(FILE + "certificates: [{name: c, roles: [app], certificate: 'dns:a'}]", "name of a token");
        for (String token : List.of("", SECRET.substring(1), LONGEST + "x", SECRET + "\n" + SECRET, ADMIN, "sha256:" + SECRET,
                "cvt_other." + "a".repeat(43))) {
            write("web.token", token);
            refused(FILE, "The token 'web'");
        }
    }

    @Test
    void anInterruptedRunIsCompleted() throws IOException {
        LocalStore store = server.store();
        store.answerWritesBy(() -> store.commands().size() == 2
                ? CompletableFuture.failedFuture(new ReplicationException(ReplicationException.Reason.OUTCOME_UNKNOWN, "Lost."))
                : CompletableFuture.completedFuture(store.apply(store.commands().getLast())));
        applied(FILE);
        assertThat(output).contains("was repeated");
        assertThat(auth().revision()).isEqualTo(3);
    }

    @Test
    void filesFromWindowsMeanTheSame() throws IOException {
        Charset charset = StandardCharsets.UTF_16LE;
        applied(FILE);
        Files.writeString(folder.resolve("web.token"), "\ufeff" + SECRET + "\r\n", charset);
        Files.writeString(folder.resolve("access.yaml"), "\ufeff" + NAMED.replace("\n", "\r\n"), charset);
        assertThat(run()).as(output).isZero();
        assertThat(output).contains("already matches");
    }

    @Test
    void aDryRunShowsANewIdentitysClaimsInWhichOnlyUnquotedBooleansAreLowered() throws IOException {
        applied("""
                roles: [{name: True, rights: [{right: read, prefix: FALSE}]}]
                identities:
                  - name: team
                    issuer: company
                    claims: {a: True, b: FALSE, c: 'True', d: NO, e: true, f: Trueman, TRUE: 010}
                    roles: [True]
                """, "--dry-run");
        assertThat(output).contains("+read prefix 'FALSE'",
                "matches company {TRUE=010, a=true, b=false, c=True, d=NO, e=true, f=Trueman}, +role True");
    }

    @Test
    void theReleasedKvctlNamesAFileByItsPathUnlessThatMayMeanAnotherFile() {
        assertThat(List.of(applyAt("git/a", "jobs", "a1", "a2"), applyAt("git/b", "bills", "b1"))).containsOnly(200);
        assertThat(applyAt("git/a", "jobs", "a1", "a3")).isEqualTo(200);
        assertThat(auth().principals()).containsOnlyKeys("a1", "a3", "b1");

        long revision = auth().revision();
        assertThat(applyAt("runner-2:/b", "bills", "successor")).as("it may have moved").isEqualTo(400);
        assertThat(output).contains("['git/b']", "a 'name' and the list 'formerly'");
        assertThat(applyAt("git/a", "jobs", "stranger")).as("another file may be in its place").isEqualTo(400);
        assertThat(auth().revision()).isEqualTo(revision);
    }

    /** Sends what the kvctl of 238c4bf9 sends for a file without a name. */
    private int applyAt(String path, String role, String... certificates) {
        List<String> holders = Stream.of(certificates)
                .map(name -> "{'name':'%1$s','roles':['%2$s'],'certificate':'dns:%1$s'}".formatted(name, role))
                .toList();
        String body = "{'roles':[{'name':'%s','rights':[{'right':'monitor'}]}],'certificates':%s}"
                .formatted(role, holders).replace('\'', '"');
        var reply = http.json(
                "/v1/auth/apply", body, Rights.ADMIN, "Kv-Declaration-Name: ", "Kv-Declaration-Location: " + path);
        output = reply.text();
        return reply.status();
    }

    @Test
    void aFileCanReachEveryLimit() throws IOException {
        StringBuilder file = new StringBuilder("roles:\n");
        IntStream.range(0, 1000).forEach(i -> file.append("- {name: r" + i + ", rights: [{right: monitor}]}\n"));
        file.append("certificates:\n");
        IntStream.range(1, 10_000).forEach(i -> file.append("- {name: c" + i + ", roles: [r0], certificate: 'dns:" + i + "'}\n"));
        for (int first : new int[] {0, 16}) {
            List<String> roles = IntStream.range(first, first + 16).mapToObj(i -> "r" + i).toList();
            applied(file + "tokens: [{name: web, tokenFile: web.token, roles: " + roles + "}]", "--timeout", "300");
            assertThat(auth().principal("web").orElseThrow().roles()).hasSameElementsAs(roles);
        }
        refused(FILE, "at most 1000 ");
        refused("name: b\ncertificates: [{name: more, roles: [r0], certificate: 'dns:a'}]", "at most 10000 ");
        assertThat(http.json("/v1/auth/apply", "{}" + " ".repeat((4 << 20) - 2), Rights.ADMIN).status()).isEqualTo(200);
    }

    /** Applies the file, and returns the state after each command. */
    private List<AuthState> statesDuring(String file, String... options) throws IOException {
        LocalStore store = server.store();
        List<AuthState> states = new CopyOnWriteArrayList<>();
        store.answerWritesBy(() -> {
            Result result = store.apply(store.commands().getLast());
            states.add(auth());
            return CompletableFuture.completedFuture(result);
        });
        applied(file, options);
        assertThat(states).isNotEmpty();
        return states;
    }

    private static boolean mayWrite(AuthState state, String credential, String prefix) {
        long nowMillis = System.currentTimeMillis();
        Stream<Principal> holders = credential.startsWith("dns:")
                ? state.ofCertificate(credential).stream()
                : new TokenIndex(state).holders(Tokens.declared("web", credential), nowMillis).stream();
        return holders.filter(holder -> !holder.isExpired(nowMillis))
                .flatMap(holder -> holder.roles().stream())
                .flatMap(role -> state.grantable(role).orElseThrow().grants().stream())
                .anyMatch(grant -> grant.span().start().toUtf8().equals(prefix));
    }

    private void applied(String file, String... options) throws IOException {
        assertThat(apply(file, options)).as(output).isZero();
    }

    private void refused(String file, String message, String... options) throws IOException {
        long before = auth().revision();
        assertThat(apply(file, options)).as(output).isEqualTo(ExitStatus.REFUSED);
        assertThat(output).contains(message).doesNotContain("\tat ", SECRET, ADMIN);
        assertThat(auth().revision()).isEqualTo(before);
    }

    private int apply(String file, String... options) throws IOException {
        write("access.yaml", file.isEmpty() || file.startsWith("name:") ? file : "name: shop\n" + file);
        return run(options);
    }

    private int run(String... options) {
        return runAt(server.port(), options);
    }

    private int runAt(int port, String... options) {
        StringWriter text = new StringWriter();
        Stream<String> command = Stream.of("access", "apply", folder.resolve("access.yaml").toString(),
                "--url", "http://127.0.0.1:" + port, "--token-file", folder.resolve("caller").toString());
        int status = Kvctl.run(new PrintWriter(text), new PrintWriter(text), Stream.concat(command, Stream.of(options)).toArray(String[]::new));
        output = text.toString();
        return status;
    }

    private void write(String name, String text) throws IOException {
        Files.writeString(folder.resolve(name), text);
    }

    private int put(String token, String key) {
        return http.put("/v1/kv/" + key, "v", "Authorization: Bearer " + token).status();
    }

    private static AuthState auth() {
        return server.store().store().auth();
    }
}
