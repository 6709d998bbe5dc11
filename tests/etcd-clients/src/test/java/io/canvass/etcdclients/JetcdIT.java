package io.canvass.etcdclients;

import java.io.IOException;
import java.io.OutputStream;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

import io.canvass.test.CanvassServer;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.cluster.Member;
import io.etcd.jetcd.common.exception.CompactedException;
import io.etcd.jetcd.election.CampaignResponse;
import io.etcd.jetcd.election.LeaderKey;
import io.etcd.jetcd.election.LeaderResponse;
import io.etcd.jetcd.election.NoLeaderException;
import io.etcd.jetcd.election.NotLeaderException;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.lease.LeaseTimeToLiveResponse;
import io.etcd.jetcd.lock.LockResponse;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.CloseableClient;
import io.etcd.jetcd.support.Observers;
import io.etcd.jetcd.watch.WatchResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Uses each of jetcd's clients on one node. */
@Tag("full")
@Timeout(120)
class JetcdIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final GetOption PREFIX = GetOption.builder().isPrefix(true).build();

    private static CanvassServer server;
    private static String url;
    private static Client client;
    private static KV kv;

    @BeforeAll
    static void start() throws IOException {
        int port = freePort();
        server = CanvassServer.start("kv.etcd.port=" + port);
        url = "http://127.0.0.1:" + port;
        client = Client.builder().endpoints(url).build();
        kv = client.getKVClient();
    }

    @AfterAll
    static void stop() {
        try (CanvassServer _ = server) {
            client.close();
        }
    }

    @Test
    void keysAreWrittenListedAndDeleted() throws Exception {
        long first = put("kv/a", "1");
        assertThat(kv.put(bytes("kv/a"), bytes("2"), PutOption.builder().withPrevKV().build()).get().getPrevKv().getValue())
                .isEqualTo(bytes("1"));
        server.client().put("kv/b", "by /v1");

        assertThat(entries(kv.get(bytes("kv/"), PREFIX).get().getKvs())).containsExactly("kv/a=2", "kv/b=by /v1");
        assertThat(entries(kv.get(bytes("kv/a"), GetOption.builder().withRevision(first).build()).get().getKvs())).containsExactly("kv/a=1");
        GetOption newest = GetOption.builder()
                .isPrefix(true)
                .withSortField(GetOption.SortTarget.MOD)
                .withSortOrder(GetOption.SortOrder.DESCEND)
                .withLimit(1)
                .build();
        GetResponse page = kv.get(bytes("kv/"), newest).get();
        assertThat(entries(page.getKvs())).containsExactly("kv/b=by /v1");
        assertThat(page.getCount()).isEqualTo(2);
        assertThat(page.isMore()).isTrue();

        DeleteOption all = DeleteOption.builder().isPrefix(true).withPrevKV(true).build();
        assertThat(entries(kv.delete(bytes("kv/"), all).get().getPrevKvs())).containsExactly("kv/a=2", "kv/b=by /v1");
        assertThat(kv.get(bytes("kv/"), PREFIX).get().getCount()).isZero();
    }

    @Test
    void aNestedTransactionComparesTheStateBeforeIt() throws Exception {
        put("txn/a", "old");
        Cmp isOld = new Cmp(bytes("txn/a"), Cmp.Op.EQUAL, CmpTarget.value(bytes("old")));
        Op nested = Op.txn(new Cmp[] {isOld}, new Op[] {Op.put(bytes("txn/b"), bytes("then"), PutOption.DEFAULT)}, new Op[0]);
        Op[] operations = {Op.put(bytes("txn/a"), bytes("new"), PutOption.DEFAULT), nested, Op.get(bytes("txn/"), PREFIX)};

        TxnResponse done = kv.txn().If(isOld).Then(operations).commit().get();
        assertThat(done.isSucceeded()).isTrue();
        assertThat(entries(done.getGetResponses().getFirst().getKvs())).containsExactly("txn/a=new", "txn/b=then");
        assertThat(kv.txn().If(isOld).Then(operations).commit().get().isSucceeded()).isFalse();
    }

    @Test
    void aWatcherGetsPastEventsNewEventsAndProgress() throws Exception {
        WatchOption options = WatchOption.builder().isPrefix(true).withPrevKV(true).withRevision(put("watch/a", "1")).build();
        BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
        try (Watch.Watcher watcher = client.getWatchClient().watch(bytes("watch/"), options, responses::add)) {
            assertThat(events(responses.take())).containsExactly("PUT watch/a=1 after ");
            kv.delete(bytes("watch/a")).get();
            assertThat(events(responses.take())).containsExactly("DELETE watch/a= after 1");

            long elsewhere = put("unwatched", "v");
            watcher.requestProgress();
            WatchResponse progress = responses.take();
            assertThat(progress.isProgressNotify()).isTrue();
            assertThat(progress.getHeader().getRevision()).isGreaterThanOrEqualTo(elsewhere);
        }
    }

    @Test
    void aCompactedRevisionIsReported() throws Exception {
        long old = put("compacted", "1");
        kv.compact(put("compacted", "2")).get();

        assertThatThrownBy(kv.get(bytes("compacted"), GetOption.builder().withRevision(old).build())::get)
                .hasMessageContaining("etcdserver: mvcc: required revision has been compacted");
        BlockingQueue<Throwable> errors = new LinkedBlockingQueue<>();
        WatchOption from = WatchOption.builder().withRevision(old).build();
        try (Watch.Watcher _ = client.getWatchClient().watch(bytes("compacted"), from, _ -> {}, (Throwable e) -> errors.add(e))) {
            assertThat(errors.take()).isInstanceOfSatisfying(
                    CompactedException.class, e -> assertThat(e.getCompactedRevision()).isEqualTo(old + 1));
        }
    }

    @Test
    void aLeaseIsRenewedAndRevoked() throws Exception {
        long lease = grant();
        kv.put(bytes("leased"), bytes("v"), PutOption.builder().withLeaseId(lease).build()).get();
        BlockingQueue<LeaseKeepAliveResponse> renewals = new LinkedBlockingQueue<>();
        try (CloseableClient _ = client.getLeaseClient().keepAlive(lease, Observers.observer(renewals::add))) {
            assertThat(renewals.take().getTTL()).isEqualTo(600);
        }
        assertThat(client.getLeaseClient().keepAliveOnce(lease).get().getTTL()).isEqualTo(600);
        LeaseTimeToLiveResponse left = client.getLeaseClient().timeToLive(lease, LeaseOption.builder().withAttachedKeys().build()).get();
        assertThat(left.getTTL()).isBetween(1L, 600L);
        assertThat(left.getKeys()).containsExactly(bytes("leased"));

        client.getLeaseClient().revoke(lease).get();
        assertThat(kv.get(bytes("leased")).get().getKvs()).isEmpty();
        assertThatThrownBy(client.getLeaseClient().keepAliveOnce(lease)::get).hasMessageContaining("requested lease not found");
    }

    @Test
    void aLockPassesOnWhenItIsReleasedOrItsLeaseEnds() throws Exception {
        ByteSequence first = client.getLockClient().lock(bytes("lock"), grant()).get().getKey();
        long secondLease = grant();
        CompletableFuture<LockResponse> second = client.getLockClient().lock(bytes("lock"), secondLease);
        awaitKeys("lock/", 2);
        CompletableFuture<LockResponse> third = client.getLockClient().lock(bytes("lock"), grant());
        awaitKeys("lock/", 3);
        assertThat(second).isNotDone();

        client.getLockClient().unlock(first).get();
        assertThat(second.get().getKey()).isEqualTo(bytes("lock/" + Long.toHexString(secondLease)));
        assertThat(third).isNotDone();
        client.getLeaseClient().revoke(secondLease).get();
        assertThat(kv.get(third.get().getKey()).get().getKvs()).hasSize(1);
    }

    @Test
    void anObserverFollowsTheLeadersOfAnElection() throws Exception {
        Election election = client.getElectionClient();
        ByteSequence name = bytes("election");
        assertThatThrownBy(election.leader(name)::get).hasCauseInstanceOf(NoLeaderException.class);
        LeaderKey first = election.campaign(name, grant(), bytes("first")).get().getLeader();
        Leaders observed = new Leaders();
        election.observe(name, observed);
        assertThat(observed.values.take()).isEqualTo("first");
        CompletableFuture<CampaignResponse> second = election.campaign(name, grant(), bytes("second"));
        awaitKeys("election/", 2);

        election.proclaim(first, bytes("still first")).get();
        assertThat(observed.values.take()).isEqualTo("still first");
        assertThat(second).isNotDone();
        election.resign(first).get();
        assertThat(observed.values.take()).isEqualTo("second");
        assertThat(election.leader(name).get().getKv().getKey()).isEqualTo(second.get().getLeader().getKey());
        assertThatThrownBy(election.proclaim(first, bytes("late"))::get).hasCauseInstanceOf(NotLeaderException.class);
    }

    @Test
    void theMemberIsListedAndReportsItsStatus() throws Exception {
        // A node announces its URL some time after its start.
        Member member = await().atMost(LIMIT)
                .until(() -> client.getClusterClient().listMember().get().getMembers().getFirst(), listed -> !listed.getClientURIs().isEmpty());
        assertThat(member.getClientURIs()).extracting(URI::getPort).containsExactly(URI.create(url).getPort());

        StatusResponse status = client.getMaintenanceClient().statusMember(url).get();
        assertThat(status.getVersion()).isEqualTo("3.6.0");
        assertThat(status.getLeader()).isEqualTo(member.getId()).isEqualTo(status.getHeader().getMemberId());
        assertThat(client.getMaintenanceClient().listAlarms().get().getAlarms()).isEmpty();
        client.getMaintenanceClient().defragmentMember(url).get();
        assertThat(client.getMaintenanceClient().snapshot(OutputStream.nullOutputStream()).get() % 4096).as("the digest").isEqualTo(32);
        client.getMaintenanceClient().moveLeader(member.getId()).get();
    }

    @Test
    void callsThatAreLeftOutNameTheCommandToUse() {
        assertThatThrownBy(client.getClusterClient().removeMember(1)::get).hasMessageContaining("kvctl member");
    }

    private static long put(String key, String value) throws Exception {
        return kv.put(bytes(key), bytes(value)).get().getHeader().getRevision();
    }

    private static long grant() throws Exception {
        return client.getLeaseClient().grant(600).get().getID();
    }

    private static void awaitKeys(String prefix, int count) {
        await().atMost(LIMIT).until(() -> kv.get(bytes(prefix), PREFIX).get().getCount() == count);
    }

    private static List<String> entries(List<KeyValue> entries) {
        return entries.stream().map(entry -> entry.getKey() + "=" + entry.getValue()).toList();
    }

    private static List<String> events(WatchResponse response) {
        return response.getEvents().stream()
                .map(event -> event.getEventType() + " " + event.getKeyValue().getKey() + "=" + event.getKeyValue().getValue() + " after "
                        + event.getPrevKV().getValue())
                .toList();
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    /** Below the ephemeral range and the ports of the service's tests, so that nothing takes it while the node starts. */
    private static int freePort() throws IOException {
        for (int port = 19_000; port < 20_000; port++) {
            try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            } catch (BindException e) {
                // Try the next.
            }
        }
        throw new IOException("No free port");
    }

    private static final class Leaders implements Election.Listener {
        final BlockingQueue<String> values = new LinkedBlockingQueue<>();

        @Override
        public void onNext(LeaderResponse response) {
            values.add(response.getKv().getValue().toString());
        }

        @Override
        public void onError(Throwable error) {
            values.add(error.toString());
        }

        @Override
        public void onCompleted() {
            values.add("the end");
        }
    }
}
