package io.canvass.kv.etcd.cluster;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.canvass.kv.etcd.call.Calls;
import io.canvass.kv.etcd.call.EtcdIds;
import io.canvass.kv.etcd.call.Headers;
import io.canvass.kv.node.cluster.control.LocalView;
import io.canvass.kv.node.cluster.membership.EtcdUrls;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.service.Consistency;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.proto.etcd.ClusterGrpc;
import io.canvass.proto.etcd.Member;
import io.canvass.proto.etcd.MemberListRequest;
import io.canvass.proto.etcd.MemberListResponse;
import io.grpc.stub.StreamObserver;
import org.springframework.stereotype.Component;

/** etcd's member list. Unless it must be linearizable, it works without a leader. */
@Component
final class ClusterService extends ClusterGrpc.ClusterImplBase {
    private final Calls calls;
    private final Headers headers;
    private final EtcdIds ids;
    private final LocalView view;
    private final EtcdUrls urls;
    private final ReadBarrier reads;
    private final String peerScheme;

    ClusterService(Calls calls, Headers headers, EtcdIds ids, LocalView view, EtcdUrls urls, ReadBarrier reads, KvProperties settings) {
        this.calls = calls;
        this.headers = headers;
        this.ids = ids;
        this.view = view;
        this.urls = urls;
        this.reads = reads;
        this.peerScheme = settings.peer().tls().isOn() ? "https://" : "http://";
    }

    @Override
    public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> out) {
        calls.local(out, () -> {
            if (request.getLinearizable()) {
                reads.awaitFreshness(Consistency.LINEARIZABLE);
            }
            Map<String, String> known = urls.current();
            List<Member> members = view.state().members().stream()
                    .map(member -> member(member, known))
                    .sorted(Comparator.comparingLong(Member::getID))
                    .toList();
            return MemberListResponse.newBuilder().setHeader(headers.now()).addAllMembers(members).build();
        });
    }

    private Member member(LocalView.Member member, Map<String, String> known) {
        String name = member.identity().nodeId();
        return Member.newBuilder()
                .setID(ids.of(member.identity()))
                .setName(name)
                .addPeerURLs(peerScheme + member.address())
                .addAllClientURLs(Optional.ofNullable(known.get(name)).stream().toList())
                .setIsLearner(!member.voter())
                .build();
    }
}
