package io.canvass.kv.tools.folder;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;
import io.canvass.client.WriteOption;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** {@code push --ask}, {@code push --wait} and {@code instances}, with imitated instances. */
@Tag("gate")
@Timeout(120)
class FleetTest extends FolderCommands {
    private static final String REPORTS = "app.canvass/instances/";
    private static final String PROPOSAL = "app.canvass/proposal";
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
        client.put(REPORTS + name, ("{'format':1,'application':'" + application + "','profiles':['prod'],'reads':['app/"
                + application + ".yml','app/application.yml']," + fields + "}").replace('\'', '"'),
                WriteOption.ttl(Duration.ofMinutes(10)));
    }

    private void answer(String name, long proposal, String refusal) {
        report(name, "'answer':{'proposal':" + proposal + ",'base':" + proposal + ",'refusal':'" + refusal + "'}");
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
    void aPushIsStoredOnlyIfAllWhoReadItAccept() {
        Stream.of("shop1", "shop2", "billing").forEach(name -> report(name, "'revision':1"));
        var refused = start(1, "--ask", PATIENT);
        long first = awaitValue(PROPOSAL, "a: 2");
        answer("shop1", first, "");
        answer("shop2", first, "a\\u001b[2J\\nPushed");
        assertThat(refused.join()).contains("Refused by shop2: a", "Nothing was pushed").doesNotContain("\nPushed");
        assertThat(client.get(PROPOSAL)).isEmpty();

        for (String option : List.of("--dry-run", "--strict")) {
            assertThat(stored()).isEqualTo("a: 1");
            var accepted = start(0, "--ask", PATIENT, option);
            long next = awaitValue(PROPOSAL, "a: 2");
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
        assertThat(push(0, "--ask", PATIENT, "--unread=new*")).contains("Warning: No running instance", "Pushed as");
    }

    @Test
    void anInstanceThatStopsHoldsUpNothingButDoesNotAccept() throws IOException {
        write("application.yml", "b: 1");
        Stream.of("shop1", "shop2").forEach(name -> report(name, "'revision':1"));
        var accepted = start(0, "--ask", "--dry-run", PATIENT);
        answer("shop1", awaitValue(PROPOSAL, "a: 2"), "");
        stop("shop2");
        assertThat(accepted.join()).contains("Accepted by 1 instance.");

        report("billing", "'revision':1");
        var refused = start(1, "--ask", PATIENT);
        answer("shop1", awaitValue(PROPOSAL, "a: 2"), "");
        stop("billing");
        assertThat(refused.join()).contains("Every instance of billing (prod) has stopped");
    }

    /** The report of an instance that hangs, is cut off or was killed ends with its lease. */
    @Test
    void anInstanceWhoseReportExpiresFailsThisPushButNotTheNext() {
        Stream.of("shop1", "shop2").forEach(name -> report(name, "'revision':1"));
        var asking = start(1, "--ask", PATIENT);
        answer("shop1", awaitValue(PROPOSAL, "a: 2"), "");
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
        long proposal = awaitValue(PROPOSAL, "a: 2");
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
        long proposal = awaitValue(PROPOSAL, "a: 2");
        put("b: 1", "app/application.yml");
        answer("shop", proposal, "");
        assertThat(push.join()).contains("Changed by others");
        assertThat(stored()).isEqualTo("a: 1");
    }

    @Test
    void aProposalWaitsForItsTurnAndHasAtMostOneMebibyte() throws IOException {
        client.put(PROPOSAL, "of another push", WriteOption.ttl(Duration.ofMinutes(10)));
        assertThat(push(5, "--ask", IMPATIENT)).contains("Another push is asking");
        client.put(PROPOSAL, "without a lease");
        write("shop.yml", "a: 1");
        write("big", new byte[(1 << 20) - 29]);
        assertThat(push(0, "--ask", PATIENT, "--dry-run", "--unread=big")).contains("Accepted by 0");
        write("big", new byte[(1 << 20) - 28]);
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
