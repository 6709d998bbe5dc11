package io.canvass.kv.node.cluster.membership;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import io.canvass.kv.node.replication.LoopbackPeers;
import io.canvass.kv.node.replication.Statuses;
import io.canvass.kv.store.model.Commands;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.runtime.Host;
import io.canvass.raft.runtime.RaftStatus;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** kv-1 learns the etcd URLs of kv-0 and kv-2 over real sockets. */
@Timeout(120)
class EtcdUrlsTest {
    private static final String URL_0 = "http://kv-0:2379";
    private static final String URL_1 = "http://kv-1:2379";
    private static final String URL_2 = "https://[::1]:2379";

    private final LoopbackPeers peers = new LoopbackPeers();
    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger asked = new AtomicInteger();
    private final EtcdUrlService kv0 = new EtcdUrlService();
    private volatile Statuses status = Statuses.follower().peers(connected(0, 0, Commands.FLOOR), down(2));

    @TempDir
    private Path folder;

    @AfterEach
    void close() {
        peers.close();
    }

    private static RaftStatus.Peer connected(int number, long stableMillis, int version) {
        return new RaftStatus.Peer(
                Statuses.replica(number), "kv-" + number + ":9080", true, -1, 1, true, stableMillis, "", Statuses.replica(number), 0, version);
    }

    private static RaftStatus.Peer down(int number) {
        return Statuses.peer(number, 1000, false);
    }

    private void kv0Says(Map<String, String> urls) {
        kv0.attach(Statuses.CLUSTER, () -> {
            asked.incrementAndGet();
            return urls;
        });
    }

    private EtcdUrls start() {
        peers.serve("kv-0", kv0);
        return restart(URL_1);
    }

    private EtcdUrls restart(String url) {
        EtcdUrls urls = new EtcdUrls(Host.SYSTEM, () -> status.get(), peers, FakeMembers.notes(folder.resolve("MEMBERSHIP")), new EtcdUrlService(),
                new EtcdUrls.Timing(nanos::get, Duration.ofMinutes(1)));
        urls.begin(url);
        return urls;
    }

    private void aMinuteLater(RaftStatus.Peer... now) {
        nanos.addAndGet(Duration.ofMinutes(1).toNanos());
        status = status.peers(now);
    }

    @Test
    void aPeerIsAskedOnceForEachConnection() {
        kv0Says(Map.of("kv-0", URL_0));
        EtcdUrls urls = start();
        assertThat(urls.current()).isEqualTo(Map.of("kv-0", URL_0, "kv-1", URL_1));
        aMinuteLater(connected(0, 60_000, Commands.FLOOR));
        urls.tick();
        assertThat(asked).hasValue(1);

        kv0Says(Map.of("kv-0", "http://moved:1"));
        aMinuteLater(connected(0, 5, Commands.FLOOR));
        assertThat(urls.current()).containsEntry("kv-0", "http://moved:1");

        kv0Says(Map.of("kv-0", EtcdUrls.NONE));
        aMinuteLater(connected(0, 5, Commands.FLOOR));
        assertThat(urls.current()).containsOnlyKeys("kv-1");
    }

    @Test
    void aPeerThatWasStartingIsAskedAgain() {
        EtcdUrls urls = start();
        assertThat(urls.current()).containsOnlyKeys("kv-1");
        kv0Says(Map.of("kv-0", URL_0));
        assertThat(urls.current()).containsEntry("kv-0", URL_0);
    }

    @Test
    void theUrlOfAMemberThatIsDownSurvivesARestart() {
        kv0Says(Map.of("kv-0", URL_0));
        start().tick();
        aMinuteLater(down(0), down(2));
        assertThat(restart("http://new:1").current()).isEqualTo(Map.of("kv-0", URL_0, "kv-1", "http://new:1"));
    }

    @Test
    void aPeerFillsGapsButDoesNotOverruleWhatThisNodeKnows() {
        kv0Says(Map.of("kv-0", URL_0, "kv-1", "http://outdated:1", "kv-2", URL_2, "kv-9", "http://removed:1"));
        assertThat(start().current()).isEqualTo(Map.of("kv-0", URL_0, "kv-1", URL_1, "kv-2", URL_2));
    }

    @Test
    void aRemovedMemberIsForgottenAndOtherNotesStay() throws IOException {
        Path file = Files.writeString(folder.resolve("MEMBERSHIP"), "formed-at-millis=7\netcd-url.kv-2=" + URL_2 + "\n");
        kv0Says(Map.of("kv-0", URL_0));
        status = status.configuration(Configuration.ofVoters(Statuses.CONFIGURATION.voters().subList(0, 2)), 9, true);
        start().tick();
        assertThat(Files.readAllLines(file)).isEqualTo(List.of("etcd-url.kv-0=" + URL_0, "etcd-url.kv-1=" + URL_1, "formed-at-millis=7"));
    }

    @Test
    void aMalformedUrlIsIgnored() throws IOException {
        Files.writeString(folder.resolve("MEMBERSHIP"), "etcd-url.kv-2=nonsense\n");
        kv0Says(Map.of("kv-0", URL_0 + "\nrefused-beside-member=true", "kv-2", "http://kv-2/" + "x".repeat(2048)));
        assertThat(start().current()).containsOnlyKeys("kv-1");
    }
}
