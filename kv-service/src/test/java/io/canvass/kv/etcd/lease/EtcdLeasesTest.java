package io.canvass.kv.etcd.lease;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

import com.google.protobuf.ByteString;
import io.canvass.kv.etcd.EtcdNode;
import io.canvass.kv.node.service.Repeat;
import io.canvass.kv.node.service.Writes;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.proto.etcd.LeaseGrantRequest;
import io.canvass.proto.etcd.LeaseGrantResponse;
import io.canvass.proto.etcd.LeaseGrpc;
import io.canvass.proto.etcd.LeaseKeepAliveRequest;
import io.canvass.proto.etcd.LeaseKeepAliveResponse;
import io.canvass.proto.etcd.LeaseLeasesRequest;
import io.canvass.proto.etcd.LeaseRevokeRequest;
import io.canvass.proto.etcd.LeaseStatus;
import io.canvass.proto.etcd.LeaseTimeToLiveRequest;
import io.canvass.proto.etcd.LeaseTimeToLiveResponse;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.LeaseGrant;
import io.canvass.proto.kv.v1.Put;
import io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Timeout(120)
@Tag("gate")
class EtcdLeasesTest {
    private static final String NOT_FOUND = "NOT_FOUND: etcdserver: requested lease not found";
    private static final long UNKNOWN = 0x1ea5e_0000_0000_001L;

    private final EtcdNode node = EtcdNode.shared();
    private final LeaseGrpc.LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(node.channel());

    private LeaseGrantResponse grant(long id, long ttl) {
        return leases.leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build());
    }

    private long revoke(long id) {
        return leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build()).getHeader().getRevision();
    }

    private LeaseTimeToLiveResponse timeToLive(long id) {
        return leases.leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build());
    }

    private long attach(long id, String key) {
        Put.Builder put = Put.newBuilder().setKey(ByteString.copyFromUtf8(key)).setLease(id);
        return node.bean(Writes.class).write(Command.newBuilder().setPut(put).build(), Repeat.UNSAFE).getRevision();
    }

    /** Sends all IDs, half-closes, and returns the answers once the stream has ended with OK. */
    private List<LeaseKeepAliveResponse> keepAlive(List<Long> ids) {
        CompletableFuture<List<LeaseKeepAliveResponse>> done = new CompletableFuture<>();
        StreamObserver<LeaseKeepAliveRequest> requests = LeaseGrpc.newStub(node.channel()).leaseKeepAlive(new StreamObserver<>() {
            private final List<LeaseKeepAliveResponse> answers = new ArrayList<>();

            @Override
            public void onNext(LeaseKeepAliveResponse answer) {
                answers.add(answer);
            }

            @Override
            public void onError(Throwable failure) {
                done.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                done.complete(answers);
            }
        });
        ids.forEach(id -> requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(id).build()));
        requests.onCompleted();
        return done.join();
    }

    @ParameterizedTest
    @CsvSource({"-9223372036854775808, 2", "0, 2", "1, 2", "3, 3", "9000000000, " + ApplyLimits.MAX_TTL_MILLIS / 1000})
    void theTtlIsRaisedOrCappedAndTheIdFitsEveryClient(long asked, long granted) {
        LeaseGrantResponse lease = grant(0, asked);
        assertThat(lease.getTTL()).isEqualTo(granted);
        assertThat(Long.toString(lease.getID())).matches("[1-9][0-9]{13}");
    }

    @Test
    void refusalsHaveEtcdsTexts() {
        assertThatThrownBy(() -> grant(0, 9_000_000_001L)).hasMessage("OUT_OF_RANGE: etcdserver: too large lease TTL");
        assertThatThrownBy(() -> revoke(UNKNOWN)).hasMessage(NOT_FOUND);
        assertThatThrownBy(() -> revoke(0)).hasMessage(NOT_FOUND);
        assertThat(timeToLive(0).getTTL()).isEqualTo(-1);
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, Long.MIN_VALUE, Long.MAX_VALUE})
    void aChosenIdWorksInEveryCallAndIsFreeAgainAfterwards(long id) {
        assertThat(grant(id, 600).getID()).isEqualTo(id);
        assertThatThrownBy(() -> grant(id, 5)).hasMessage("FAILED_PRECONDITION: etcdserver: lease already exists");
        attach(id, "leases/b");
        long written = attach(id, "leases/a");

        LeaseTimeToLiveResponse alive = timeToLive(id);
        assertThat(alive.getID()).isEqualTo(id);
        assertThat(alive.getTTL()).isBetween(480L, 660L);
        assertThat(alive.getGrantedTTL()).isEqualTo(600);
        assertThat(alive.getKeysList()).map(ByteString::toStringUtf8).containsExactly("leases/a", "leases/b");
        assertThat(leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList()).map(LeaseStatus::getID).contains(id);

        assertThat(revoke(id)).isGreaterThan(written);
        assertThat(timeToLive(id).toBuilder().clearHeader().build()).isEqualTo(LeaseTimeToLiveResponse.newBuilder().setID(id).setTTL(-1).build());
        grant(id, 600);
        assertThat(timeToLive(id).getKeysList()).isEmpty();
        revoke(id);
    }

    @Test
    void aStreamAnswersMoreThanItReadsAheadInOrderAndEndsWithOk() {
        long rounded = node.bean(Writes.class)
                .write(Command.newBuilder().setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(300_001)).build(), Repeat.UNSAFE)
                .getLease().getId();
        List<Long> kinds = List.of(grant(0, 600).getID(), UNKNOWN, 0L, rounded);
        List<Long> ttls = List.of(600L, 0L, 0L, 301L);
        List<Long> ids = LongStream.range(0, KeepAliveStream.READ_AHEAD + 100).mapToObj(n -> kinds.get((int) (n % 4))).toList();

        List<LeaseKeepAliveResponse> answers = keepAlive(ids);

        assertThat(answers).map(LeaseKeepAliveResponse::getID).isEqualTo(ids);
        assertThat(answers).allMatch(answer -> answer.getTTL() == ttls.get(kinds.indexOf(answer.getID())));
        assertThat(answers).allMatch(answer -> answer.getHeader().getRevision() > 0);
        assertThat(keepAlive(List.of())).isEmpty();
    }
}
