package io.canvass.benchmarks.libraries;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.canvass.benchmarks.raft.RaftGroup;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.TimeDuration;

/** Apache Ratis with its gRPC transport and segmented log. */
public final class RatisGroup implements RaftGroup {
    private final RaftGroupId groupId = RaftGroupId.randomId();
    private final ClientId clientId = ClientId.randomId();
    private final List<RaftServer> servers = new ArrayList<>();
    private long callId;

    @Override
    public void start(Path directory, int firstPort) throws IOException {
        List<RaftPeer> peers = IntStream.range(0, REPLICAS)
                .mapToObj(i -> RaftPeer.newBuilder().setId("n" + i).setAddress(HOST + ":" + (firstPort + i)).build())
                .toList();
        for (int i = 0; i < REPLICAS; i++) {
            servers.add(RaftServer.newBuilder()
                    .setServerId(peers.get(i).getId())
                    .setGroup(org.apache.ratis.protocol.RaftGroup.valueOf(groupId, peers))
                    .setProperties(properties(directory.resolve("n" + i), firstPort + i))
                    .setOption(RaftStorage.StartupOption.FORMAT)
                    .setStateMachine(new EmptyState())
                    .build());
            servers.getLast().start();
        }
    }

    private static RaftProperties properties(Path directory, int port) {
        RaftProperties properties = new RaftProperties();
        GrpcConfigKeys.Server.setHost(properties, HOST);
        GrpcConfigKeys.Server.setPort(properties, port);
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.valueOf(ELECTION_MILLIS, TimeUnit.MILLISECONDS));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.valueOf(2L * ELECTION_MILLIS, TimeUnit.MILLISECONDS));
        RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, false);
        // The other libraries do not wait between appends, log the commit index, or cache replies.
        RaftServerConfigKeys.Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, TimeDuration.ONE_SECOND);
        // Three replicas share one heap.
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 2);
        return properties;
    }

    @Override
    public boolean leads(int replica) throws IOException {
        return servers.get(replica).getDivision(groupId).getInfo().isLeaderReady();
    }

    @Override
    public CompletableFuture<?> propose(int replica, byte[] command) throws IOException {
        RaftServer server = servers.get(replica);
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(server.getId())
                .setGroupId(groupId)
                .setCallId(++callId)
                .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(command)))
                .setType(RaftClientRequest.writeRequestType())
                .build();
        // Calls the division directly. The server's method blocks on a thread handoff, which would limit the number of
        // proposals in flight.
        RaftClientAsynchronousProtocol division = (RaftClientAsynchronousProtocol) server.getDivision(groupId);
        return division.submitClientRequestAsync(request).thenAccept(reply -> {
            if (!reply.isSuccess()) {
                throw new IllegalStateException(reply.getException());
            }
        });
    }

    private static final class EmptyState extends BaseStateMachine {
        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            updateLastAppliedTermIndex(transaction.getLogEntry().getTerm(), transaction.getLogEntry().getIndex());
            return CompletableFuture.completedFuture(Message.EMPTY);
        }
    }
}
