package io.canvass.kv.etcd.cluster;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.canvass.kv.etcd.call.Calls;
import io.canvass.kv.etcd.call.EtcdError;
import io.canvass.kv.etcd.call.EtcdIds;
import io.canvass.kv.etcd.call.Headers;
import io.canvass.kv.node.cluster.control.ClusterAlarms;
import io.canvass.kv.node.cluster.control.LocalView;
import io.canvass.kv.node.service.Admission;
import io.canvass.kv.node.service.Admission.Effect;
import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.service.ClusterOperations;
import io.canvass.kv.node.service.Defragmentation;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.etcd.AlarmMember;
import io.canvass.proto.etcd.AlarmRequest;
import io.canvass.proto.etcd.AlarmResponse;
import io.canvass.proto.etcd.AlarmType;
import io.canvass.proto.etcd.DefragmentRequest;
import io.canvass.proto.etcd.DefragmentResponse;
import io.canvass.proto.etcd.MaintenanceGrpc;
import io.canvass.proto.etcd.MoveLeaderRequest;
import io.canvass.proto.etcd.MoveLeaderResponse;
import io.canvass.proto.etcd.SnapshotRequest;
import io.canvass.proto.etcd.SnapshotResponse;
import io.canvass.proto.etcd.StatusRequest;
import io.canvass.proto.etcd.StatusResponse;
import io.canvass.proto.kv.v1.AdminReply;
import io.canvass.proto.kv.v1.AdminRequest;
import io.canvass.proto.kv.v1.Alarm;
import io.canvass.proto.kv.v1.TransferLeadership;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import org.springframework.stereotype.Component;

/** etcd's status, alarms, snapshots, defragmentation and leadership transfer. */
@Component
final class MaintenanceService extends MaintenanceGrpc.MaintenanceImplBase {
    private static final List<RequiredPermission> ADMIN = List.of(RequiredPermission.of(Right.ADMIN));

    private final Calls calls;
    private final Headers headers;
    private final EtcdIds ids;
    private final LocalView view;
    private final NodeReports reports;
    private final ClusterOperations cluster;
    private final Admission admission;
    private final SnapshotStreams snapshots;
    private final Defragmentation defragmentation;

    MaintenanceService(
            Calls calls, Headers headers, EtcdIds ids, LocalView view, NodeReports reports, ClusterOperations cluster, Admission admission,
            SnapshotStreams snapshots, Defragmentation defragmentation) {
        this.calls = calls;
        this.headers = headers;
        this.ids = ids;
        this.view = view;
        this.reports = reports;
        this.cluster = cluster;
        this.admission = admission;
        this.snapshots = snapshots;
        this.defragmentation = defragmentation;
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> out) {
        Supplier<StatusResponse> status = () -> reports.status().setHeader(headers.now()).build();
        if (headers.now().getRevision() == 0 && view.state().leader().isPresent()) {
            // Clients take this revision as a watch's start, and an empty etcd is at revision 1.
            calls.unary(out, Effect.READ, status);
        } else {
            calls.local(out, status);
        }
    }

    @Override
    public void alarm(AlarmRequest request, StreamObserver<AlarmResponse> out) {
        calls.local(out, () -> {
            if (request.getAction() == AlarmRequest.AlarmAction.DEACTIVATE) {
                requireAdmin();
            }
            List<AlarmMember> alarms = switch (request.getAction()) {
                case GET -> alarms(request.getAlarm());
                // Both alarms end with their cause.
                case DEACTIVATE -> List.of();
                case ACTIVATE -> throw Unimplemented
                        .refusal("Raising an alarm", "The nodes raise their own, which 'kvctl alarms' lists.")
                        .asRuntimeException();
                case UNRECOGNIZED -> throw Status.INVALID_ARGUMENT
                        .withDescription("canvass: The alarm action " + request.getActionValue() + " does not exist.")
                        .asRuntimeException();
            };
            return AlarmResponse.newBuilder().setHeader(headers.now()).addAllAlarms(alarms).build();
        });
    }

    private List<AlarmMember> alarms(AlarmType type) {
        Map<String, List<Alarm>> all = cluster.alarms(false).stream()
                .collect(Collectors.toMap(ClusterAlarms.Member::id, ClusterAlarms.Member::alarms));
        return EtcdAlarms.of(all, view.state(), ids).stream()
                .filter(alarm -> type == AlarmType.NONE || alarm.getAlarm() == type)
                .toList();
    }

    @Override
    public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> out) {
        snapshots.send(calls.open(out, Effect.READ));
    }

    @Override
    public void defragment(DefragmentRequest request, StreamObserver<DefragmentResponse> out) {
        calls.local(out, () -> {
            requireAdmin();
            defragmentation.run().ifPresent(why -> {
                throw Status.FAILED_PRECONDITION.withDescription("canvass: " + why).asRuntimeException();
            });
            return DefragmentResponse.newBuilder().setHeader(headers.now()).build();
        });
    }

    private void requireAdmin() {
        admission.authorize(Admitted.current().orElseThrow().call(), () -> ADMIN);
    }

    @Override
    public void moveLeader(MoveLeaderRequest request, StreamObserver<MoveLeaderResponse> out) {
        calls.unary(out, Effect.ADMINISTER, () -> {
            admission.authorizeWithLeader(Admitted.current().orElseThrow().call(), () -> ADMIN);
            LocalView.Identity target = view.state().members().stream()
                    .map(LocalView.Member::identity)
                    .filter(member -> ids.of(member) == request.getTargetID())
                    .findFirst()
                    .orElseThrow(EtcdError.BAD_TRANSFEREE::exception);
            requireMoved(cluster.ask(AdminRequest.newBuilder()
                    .setTransfer(TransferLeadership.newBuilder().setTo(target.nodeId()))
                    .build()));
            return MoveLeaderResponse.newBuilder().setHeader(headers.now()).build();
        });
    }

    private static void requireMoved(AdminReply reply) {
        Status status = switch (reply.getRefusal()) {
            case NONE, NOTHING_TO_DO -> Status.OK;
            case NOT_A_MEMBER, NOT_A_VOTER -> EtcdError.BAD_TRANSFEREE.status();
            case OVERLOADED -> EtcdError.TOO_MANY_REQUESTS.ofLimit("admin requests");
            case NOT_LEADER, STOPPING, NOT_READY, SUPERSEDED -> EtcdError.LEADER_CHANGED.status();
            default -> Status.FAILED_PRECONDITION.withDescription("canvass: " + reply.getDetail() + ". Retry, or choose another voter.");
        };
        if (!status.isOk()) {
            throw status.asRuntimeException();
        }
    }
}
