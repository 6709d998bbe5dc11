package io.canvass.kv.node.cluster.membership;

import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;

import io.canvass.kv.node.replication.ServiceGate;
import io.canvass.proto.kv.v1.EtcdUrlsGrpc;
import io.canvass.proto.kv.v1.EtcdUrlsRequest;
import io.canvass.proto.kv.v1.EtcdUrlsResponse;
import io.grpc.stub.StreamObserver;

/** Reports the etcd URLs that this node knows to other nodes. */
final class EtcdUrlService extends EtcdUrlsGrpc.EtcdUrlsImplBase {
    private final ServiceGate<Supplier<Map<String, String>>> gate = new ServiceGate<>();

    EtcdUrlService() {}

    /** Called once, when this node knows its own URL. Requests that arrive earlier are refused. */
    void attach(UUID clusterId, Supplier<Map<String, String>> urls) {
        gate.open(clusterId, urls);
    }

    @Override
    public void tell(EtcdUrlsRequest request, StreamObserver<EtcdUrlsResponse> responses) {
        gate.admit(request.getClusterId(), responses).ifPresent(urls -> {
            responses.onNext(EtcdUrlsResponse.newBuilder().putAllUrls(urls.get()).build());
            responses.onCompleted();
        });
    }
}
