package io.canvass.benchmarks.libraries;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import com.alipay.remoting.rpc.RpcServer;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import io.canvass.benchmarks.raft.RaftGroup;

/** SOFAJRaft with its Bolt transport, RocksDB log and pipelined replication. */
public final class SofaJRaftGroup implements RaftGroup {
    private final List<Node> nodes = new ArrayList<>();

    @Override
    public void start(Path directory, int firstPort) throws IOException {
        RpcFactoryHelper.rpcFactory().ensurePipeline();
        List<PeerId> peers = IntStream.range(0, REPLICAS).mapToObj(i -> new PeerId(HOST, firstPort + i)).toList();
        for (int i = 0; i < REPLICAS; i++) {
            Path data = Files.createDirectories(directory.resolve("n" + i));
            NodeOptions options = new NodeOptions();
            options.setInitialConf(new Configuration(peers));
            options.setElectionTimeoutMs(ELECTION_MILLIS);
            options.setLogUri(data.resolve("log").toString());
            options.setRaftMetaUri(data.resolve("meta").toString());
            options.setFsm(new EmptyState());
            options.getRaftOptions().setSync(true);
            // The default server listens on all interfaces.
            BoltRpcServer server = new BoltRpcServer(new RpcServer(HOST, firstPort + i, true));
            RaftRpcServerFactory.addRaftRequestProcessors(server);
            nodes.add(new RaftGroupService("bench", peers.get(i), options, server).start());
        }
    }

    @Override
    public boolean leads(int replica) {
        return nodes.get(replica).isLeader();
    }

    @Override
    public CompletableFuture<?> propose(int replica, byte[] command) {
        CompletableFuture<Status> applied = new CompletableFuture<>();
        nodes.get(replica).apply(new Task(ByteBuffer.wrap(command), status -> {
            if (status.isOk()) {
                applied.complete(status);
            } else {
                applied.completeExceptionally(new IOException(status.toString()));
            }
        }));
        return applied;
    }

    private static final class EmptyState extends StateMachineAdapter {
        @Override
        public void onApply(Iterator entries) {
            while (entries.hasNext()) {
                if (entries.done() != null) {
                    entries.done().run(Status.OK());
                }
                entries.next();
            }
        }
    }
}
