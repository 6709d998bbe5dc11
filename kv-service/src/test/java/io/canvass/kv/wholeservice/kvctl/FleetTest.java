package io.canvass.kv.wholeservice.kvctl;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;
import io.canvass.client.Lease;
import io.canvass.client.Transaction;
import io.canvass.client.WriteOption;
import io.canvass.kv.tools.keys.folder.FolderInternals;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** {@code push --ask}, {@code push --wait} and {@code instances}, with imitated instances. */
@Tag("full")
@Timeout(120)
class FleetTest extends FolderCommands {
    private static final String COUNTS = "'uncheckedCount':0,'unreadCount':0";
    private static final String REPORTS = RESERVED + "instances/-/";
    private static final String PROPOSAL = RESERVED + "proposal";
    private static final String PROPOSED = RESERVED + "proposed/shop.yml";
    private static final String PATIENT = "--max-wait=100s";
    private static final String IMPATIENT = "--max-wait=1ms";

    private CanvassClient client;

    @BeforeEach
    void connect() throws IOException {
        client = CanvassClient.of("http://127.0.0.1:" + server.port());
        put("a: 1", "app/shop.yml");
        write("shop.yml", "a: 2");
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    /** The application is the name without its digits. */
    private void report(String name, String fields) {
        String application = name.replaceAll("\\d", "");
        client.put(REPORTS + name, ("{'format':1,'application':'" + application + "','profiles':['prod'],"
                + (fields.contains("starting") ? "'reads':[],'willRead'" : "'restartCount':0,'reads'") + ":['app/"
                + application + ".yml','app/application.yml']," + fields + "}").replace('\'', '"'),
                WriteOption.ttl(Duration.ofMinutes(10)));
    }

    private void answer(String name, long proposal, String refusal) {
        answerWith(name, proposal, COUNTS + ",'refusal':'" + refusal + "'");
    }

    private void answerWith(String name, long proposal, String fields) {
        report(name, "'answer':{'proposal':" + proposal + ",'base':" + proposal + "," + fields + "}");
    }

    /** Returns the output of a dry run in which shop1 and billing give these answers. */
    private String verdict(String ofShop, String ofBilling, String option) throws IOException {
        write("application.yml", "b: 1");
        Stream.of("shop1", "billing").forEach(name -> report(name, "'revision':1"));
        var push = start(0, "--ask", "--dry-run", option);
        long proposal = awaitValue(PROPOSED, "a: 2");
        answerWith("shop1", proposal, ofShop);
        answerWith("billing", proposal, ofBilling);
        return push.join();
    }

    private void stop(String name) {
        report(name, "'stopping':true");
        client.delete(REPORTS + name);
    }

    private CompletableFuture<String> start(int status, String... options) {
        return CompletableFuture.supplyAsync(() -> push(status, options), task -> new Thread(task).start());
    }

    private long awaitValue(String key, String part) {
        return await().atMost(Duration.ofMinutes(1))
                .until(() -> client.get(key), entry -> entry.filter(found -> found.text().contains(part)).isPresent())
                .orElseThrow().revision();
    }

    private String stored() {
        return client.get("app/shop.yml").orElseThrow().text();
    }

    @Test
    void theSilenceOfAnOlderStarterIsNoYes() {
        client.put("app.canvass/instances/shop@old", "{}", WriteOption.ttl(Duration.ofMinutes(10)));
        assertThat(push(1, "--ask", "--expect=shop")).contains("the starter of this release");
        report("shop1", "'revision':1");
        var push = start(0, "--ask", "--dry-run", PATIENT);
        answer("shop1", awaitValue(PROPOSED, "a: 2"), "");
        assertThat(push.join()).contains("but not everything was checked", "an older starter: shop@old");
    }

    @Test
    void refusedReportsAndAFloodOfOthersQualifyAYesButDoNotPreventIt() {
        client.put(RESERVED + "instances/full/refused", "", WriteOption.ttl(Duration.ofMinutes(10)));
        // The names and values of "fits" take exactly 8 MiB.
        Map.of("fits", 0, "leak", 1).forEach((principal, more) -> IntStream.range(10, 42).forEach(i -> {
            String value = "{\"format\":1,\"revision\":" + i + "}";
            int size = (256 << 10) - "fits/10".length() + (i == 41 ? more : 0);
            client.put(RESERVED + "instances/" + principal + "/" + i, value + " ".repeat(size - value.length()),
                    WriteOption.ttl(Duration.ofMinutes(10)));
        }));
        report("shop1", "'revision':1");
        var push = start(0, "--ask", "--dry-run", PATIENT);
        answer("shop1", awaitValue(PROPOSED, "a: 2"), "");
        assertThat(push.join()).contains("but not everything was checked", "left out, of: full, leak\n");
        assertThat(kvctl(0, Stream.of("instances", "app"))).contains("41 of fits", "40 of leak", "of: full, leak.")
                .doesNotContain("41 of leak");
    }

    @Test
    void fiftyThousandReportsOfOnePrincipalAreReadAndOneMoreIsNamed() {
        byte[] value = "{\"format\":1,\"revision\":1}".getBytes(StandardCharsets.UTF_8);
        Lease lease = client.lease(Duration.ofMinutes(10));
        for (int first = 0; first < 50_000; first += 500) {
            Transaction batch = client.transaction();
            IntStream.range(first, first + 500).forEach(i -> batch.put(RESERVED + "instances/fleet/" + i, value, lease));
            batch.commit();
        }
        report("shop1", "'revision':1");
        var atTheLimit = FolderInternals.readReports(client, "app/");
        assertThat(atTheLimit.instances()).isEqualTo(50_001);
        assertThat(atTheLimit.incomplete()).isEmpty();

        client.put(RESERVED + "instances/fleet/more", value, WriteOption.lease(lease));
        var push = start(0, "--ask", "--dry-run", PATIENT);
        answer("shop1", awaitValue(PROPOSED, "a: 2"), "");
        assertThat(push.join()).contains("but not everything was checked", "left out, of: fleet\n");
    }

    @Test
    void anInstanceThatStillHasADeletedKeyIsBehind() {
        put("", "app/application.yml", "app/keys/a", "app/keys/b");
        String reached = "'revision':" + store.revision() + ",'found':";
        report("shop1", reached + "{'app/shop.yml':1}");
        report("shop2", reached + "{'app/shop.yml':1,'app/application.yml':1}");
        report("shop3", reached + "{'app/keys/':2}");
        assertThat(kvctl(0, Stream.of("instances", "app"))).doesNotContain("behind");
        Stream.of("app/application.yml", "app/keys/b").forEach(store::remove);
        assertThat(kvctl(0, Stream.of("instances", "app")).lines().skip(1).map(line -> line.strip().replaceFirst(".* ", "")))
                .containsExactly("current", "behind", "behind");
    }

    @Test
    void aPushIsStoredOnlyIfAllWhoReadItAccept() {
        Stream.of("shop1", "shop2", "billing").forEach(name -> report(name, "'revision':1"));
        var refused = start(1, "--ask", PATIENT);
        long first = awaitValue(PROPOSED, "a: 2");
        answer("shop1", first, "");
        answer("shop2", first, "a\\u001b[2J\\nPushed");
        assertThat(refused.join()).contains("Refused by shop2: a", "Nothing was pushed").doesNotContain("\nPushed");
        assertThat(client.get(PROPOSAL)).isEmpty();

        for (String option : List.of("--dry-run", "--prune")) {
            assertThat(stored()).isEqualTo("a: 1");
            var accepted = start(0, "--ask", PATIENT, option);
            long next = awaitValue(PROPOSED, "a: 2");
            Stream.of("shop1", "shop2").forEach(name -> answer(name, next, ""));
            assertThat(accepted.join()).contains("Accepted by 2 instances.");
        }
        assertThat(stored()).isEqualTo("a: 2");
    }

    @Test
    void silenceIsNeverAYes() throws IOException {
        assertThat(push(1, "--ask", PATIENT)).contains("No running instance reports that it reads shop.yml");
        answer("shop1", 1_000_000, "");
        client.put(REPORTS + "newer", "{", WriteOption.ttl(Duration.ofMinutes(10)));
        assertThat(push(1, "--ask", IMPATIENT)).contains("No answer in time (--max-wait) from newer, shop1.");
        assertThat(stored()).isEqualTo("a: 1");

        client.delete(REPORTS + "newer");
        write("shop.yml", "a: 1");
        write("new.yml", "a: 1");
        assertThat(push(1, "--ask", PATIENT, "--unread=old*")).contains("reads new.yml");
        assertThat(push(0, "--ask", PATIENT, "--unread=new*"))
                .contains("No instance has accepted", "no running instance reads: new.yml", "Pushed as");
    }

    @Test
    void aPlainYesMeansThatEveryChangedPropertyWasChecked() throws IOException {
        String checked = COUNTS + ",'files':['app/application.yml'],'checked':['b']";
        String unread = COUNTS + ",'files':['app/application.yml'],'unreadCount':1,'unread':['b']";
        assertThat(verdict(checked + ",'restart':['b']", unread, PATIENT)).contains("""
                Accepted by 2 instances.
                  Answered: 1 of billing (prod), 1 of shop (prod)
                  Needs a restart: b
                Nothing""");

        Map<String, String> gaps = Map.of(
                checked + ",'unchecked':['c\\nAccepted']", "Not checked: \"c\\nAccepted\"",
                checked + ",'unread':['typo']", "Read by no running instance: typo\n",
                checked.replace("application", "shop"), "Read by no running instance: b\n",
                checked + ",'unreadCount':101,'unread':['b']", "Did not list all such properties: shop1\n",
                checked + ",'uncheckedCount':1", "Did not list all such properties: shop1\n",
                "'files':['app/shop.yml'],'checkedCount':0", "Did not list all such properties: shop1\n",
                "'files':['app/shop.yml'],'unchecked':[]", "Did not list all such properties: shop1\n");
        for (Map.Entry<String, String> gap : gaps.entrySet()) {
            assertThat(verdict(gap.getKey(), gap.getValue().contains(": b") ? unread : checked, PATIENT))
                    .contains("Accepted by 2 instances, but not everything was checked.\n", gap.getValue());
        }
        assertThat(verdict(checked, checked + ",'unchecked':['c']", "--json"))
                .contains("{\"accepted\":2,", "\"unchecked\":[\"c\"]", "\"olderStarter\":[]", "\"complete\":false");
    }

    @Test
    void anExpectedApplicationMustRunAndOtherFilesAreOnlyNamed() throws IOException {
        write("shop.yml", "a: 1");
        write("README.md", "a");
        assertThat(push(1, "--ask", "--dry-run")).contains("reads README.md", "push without --ask");
        report("shop1", "'revision':1");
        report("billing", "'starting':true");
        assertThat(push(0, "--ask", "--dry-run")).contains("no running instance reads: README.md");

        write("shop-staging.yml", "a: 1");
        assertThat(push(1, "--ask")).contains("reads shop-staging.yml.", "--expect");
        for (String absent : List.of("billing", "sho", "shop/staging")) {
            assertThat(push(1, "--ask", "--unread=*", "--expect=shop," + absent))
                    .contains("No running instance of " + absent + " reports", "push without --ask");
        }
        push(2, "--expect=shop");
        push(2, "--ask", "--expect=");
        assertThat(client.get("app/shop-staging.yml")).isEmpty();
        assertThat(push(0, "--ask", "--wait", "--expect=shop,shop/prod"))
                .contains("no running instance reads: README.md, shop-staging.yml").doesNotContain("Accepted");
        assertThat(push(7, "--wait", "--expect=billing")).contains("No running instance of billing");
    }

    @Test
    void aStartingInstanceIsAwaitedButACrashLoopBlocksNothing() {
        report("shop1", "'revision':1");
        report("shop2", "'starting':true");
        assertThat(kvctl(0, Stream.of("instances", "app"))).containsPattern("shop2 +prod +0 +starting");
        var refused = start(1, "--ask", PATIENT);
        long first = awaitValue(PROPOSED, "a: 2");
        answer("shop1", first, "");
        answer("shop2", first, "No");
        assertThat(refused.join()).contains("Refused by shop2: No");

        report("shop2", "'starting':true");
        var repair = start(0, "--ask", "--expect=shop", "--max-wait=1h");
        answer("shop1", awaitValue(PROPOSED, "a: 2"), "");
        report("shop3", "'starting':true");
        client.delete(REPORTS + "shop2");
        assertThat(repair.join()).contains("by 1 instance, but not everything", "failed to start: shop2, shop3");

        report("shop1", "'revision':" + awaitValue("app/shop.yml", "a: 2"));
        assertThat(push(0, "--wait", IMPATIENT)).contains("may not be in use", "failed to start: shop3");
    }

    @Test
    void anInstanceWhoseRunnerFailsBlocksNoRepair() {
        report("shop1", "'revision':1");
        var repair = start(0, "--ask", PATIENT, "--unread=*");
        awaitValue(PROPOSED, "a: 2");
        report("shop1", "'starting':true,'stopping':true");
        client.delete(REPORTS + "shop1");
        assertThat(repair.join()).contains("failed to start: shop1");
    }

    @Test
    void aPendingRestartIsNamedAndAReportWithoutItsCountCannotRuleItOut() throws IOException {
        write("shop.yml", "a: 1");
        report("shop1", "'revision':1,'restart':['web.page-size'],'restartCount':1");
        assertThat(push(0, "--wait", PATIENT))
                .contains("Applied by 1 instance, but some values may not be in use.", "restart: web.page-size");
        assertThat(kvctl(0, Stream.of("instances", "app"))).containsPattern("1 +needs a restart +web.page-size");
        assertThat(kvctl(0, Stream.of("instances", "app", "--json"))).contains("\"restart\":[\"web.page-size\"]");

        client.put(REPORTS + "shop1", "{\"format\":1,\"revision\":1}", WriteOption.ttl(Duration.ofMinutes(10)));
        assertThat(push(0, "--wait", PATIENT)).contains("may not be in use", "list all such properties: shop1");
        assertThat(kvctl(0, Stream.of("instances", "app"))).containsPattern("shop1 +1 +unknown");
        assertThat(kvctl(0, Stream.of("instances", "app", "--json"))).contains("\"unknown\"", "\"restart\":[]");
    }

    @Test
    void anInstanceThatStopsHoldsUpNothingButDoesNotAccept() throws IOException {
        write("application.yml", "b: 1");
        Stream.of("shop1", "shop2").forEach(name -> report(name, "'revision':1"));
        var accepted = start(0, "--ask", "--dry-run", PATIENT);
        answer("shop1", awaitValue(PROPOSED, "a: 2"), "");
        stop("shop2");
        assertThat(accepted.join()).contains("Accepted by 1 instance.");

        report("billing", "'revision':1");
        var refused = start(1, "--ask", PATIENT);
        answer("shop1", awaitValue(PROPOSED, "a: 2"), "");
        stop("billing");
        assertThat(refused.join()).contains("Every instance of billing (prod) has stopped");
    }

    /** The report of an instance that hangs, is cut off or was killed ends with its lease. */
    @Test
    void anInstanceWhoseReportExpiresFailsThisPushButNotTheNext() {
        Stream.of("shop1", "shop2").forEach(name -> report(name, "'revision':1"));
        var asking = start(1, "--ask", PATIENT);
        answer("shop1", awaitValue(PROPOSED, "a: 2"), "");
        client.delete(REPORTS + "shop2");
        assertThat(asking.join()).contains("Lost contact with shop2 before");
        assertThat(stored()).isEqualTo("a: 1");

        report("shop2", "'revision':1");
        var waiting = start(7, "--wait", PATIENT);
        report("shop1", "'revision':" + awaitValue("app/shop.yml", "a: 2"));
        client.delete(REPORTS + "shop2");
        assertThat(waiting.join()).contains("Lost contact with shop2 before");
        assertThat(push(0, "--wait", PATIENT)).contains("Applied by 1 instance.");
    }

    @Test
    void anInstanceThatReturnsAfterItsReportExpiredIsHeard() {
        Stream.of("shop1", "shop2").forEach(name -> report(name, "'revision':1"));
        var push = start(1, "--ask", PATIENT);
        long proposal = awaitValue(PROPOSED, "a: 2");
        client.delete(REPORTS + "shop2");
        answer("shop2", proposal, "No");
        client.delete(REPORTS + "shop2");
        answer("shop1", proposal, "");
        assertThat(push.join()).contains("Refused by shop2: No").doesNotContain("Lost contact");
    }

    @Test
    void onlyTheFilesThatWereCheckedAreStored() {
        report("shop", "'revision':1");
        var push = start(5, "--ask", PATIENT);
        long proposal = awaitValue(PROPOSED, "a: 2");
        put("b: 1", "app/application.yml");
        answer("shop", proposal, "");
        assertThat(push.join()).contains("Changed by others");
        assertThat(stored()).isEqualTo("a: 1");
    }

    @Test
    void aProposalWaitsForItsTurnAndHasAtMostOneMebibyte() throws IOException {
        client.put(PROPOSAL, "of another push", WriteOption.ttl(Duration.ofMinutes(10)));
        assertThat(push(5, "--ask", IMPATIENT)).contains("Another push is asking");
        client.delete(PROPOSAL);
        write("shop.yml", "a: 1");
        write("big", new byte[(1 << 20) - 7]);
        assertThat(push(0, "--ask", PATIENT, "--dry-run", "--unread=big")).contains("No instance has accepted");
        write("big", new byte[(1 << 20) - 6]);
        assertThat(push(1, "--ask", "--unread=big")).contains("--ask allows 1048576");
        push(2, "--wait", "--dry-run");
        push(2, "--ask", "--max-wait=61m");
    }

    @Test
    void waitEndsWhenAllHaveAppliedTheRevisionAndNamesTheOthers() throws IOException {
        assertThat(push(7, "--wait", PATIENT)).contains("Pushed as", "No running instance reports that it reads");
        assertThat(push(7, "--wait", PATIENT)).contains("No running instance reports.");
        Stream.of("shop1", "shop2", "billing").forEach(name -> report(name, "'revision':1"));
        write("shop.yml", "a: 3");
        var push = start(7, "--wait", PATIENT);
        long revision = awaitValue("app/shop.yml", "a: 3");
        report("shop1", "'revision':" + revision);
        report("shop2", "'revision':1,'problem':'No\\u001b[2J','refusedRevision':" + revision);
        assertThat(push.join()).contains("Refused by shop2: No", "as revision " + revision).doesNotContain("shop1");

        report("shop3", "'revision':1");
        assertThat(kvctl(0, Stream.of("instances", "app"))).containsPattern("billing +prod +1 +current")
                .containsPattern("shop1 +prod +" + revision + " +current")
                .containsPattern("shop2 +prod +1 +refused +No")
                .containsPattern("shop3 +prod +1 +behind");
        assertThat(kvctl(0, Stream.of("instances", "app", "--json"))).hasLineCount(4).contains("\"state\":\"behind\"");
        assertThat(push(7, "--wait", IMPATIENT)).contains("from shop3.");
        Stream.of("shop2", "shop3").forEach(name -> report(name, "'revision':" + revision));
        assertThat(push(0, "--wait", PATIENT)).contains("Applied by 4 instances.");
    }
}
