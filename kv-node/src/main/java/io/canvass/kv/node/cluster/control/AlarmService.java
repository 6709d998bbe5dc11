package io.canvass.kv.node.cluster.control;

import java.util.List;
import java.util.UUID;

import io.canvass.kv.node.replication.NodeAlarms;
import io.canvass.kv.node.replication.Reporter;
import io.canvass.kv.node.replication.ServiceGate;
import io.canvass.proto.kv.v1.Alarm;
import io.canvass.proto.kv.v1.AlarmsGrpc;
import io.canvass.proto.kv.v1.AlarmsRequest;
import io.canvass.proto.kv.v1.AlarmsResponse;
import io.canvass.raft.runtime.Host;
import io.grpc.stub.StreamObserver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends this node's alarms to other nodes, with the reports that they ask for. */
public final class AlarmService extends AlarmsGrpc.AlarmsImplBase {
    private static final Logger LOG = LoggerFactory.getLogger(AlarmService.class);
    private final Host host;
    private final ServiceGate<NodeAlarms> gate = new ServiceGate<>();
    /** Opens later than {@link #gate}, because a report needs the metrics. */
    private final ServiceGate<Reporter> reports = new ServiceGate<>();

    public AlarmService(Host host) {
        this.host = host;
    }

    /** Called once, when the replica is open. Requests that arrive earlier are refused. */
    void attach(NodeAlarms alarms, UUID clusterId) {
        gate.open(clusterId, alarms);
    }

    void attach(Reporter reporter, UUID clusterId) {
        reports.open(clusterId, reporter);
    }

    @Override
    public void tell(AlarmsRequest request, StreamObserver<AlarmsResponse> responses) {
        gate.admit(request.getClusterId(), responses).ifPresent(alarms -> {
            if (request.getStatus() || request.getElections()) {
                // Switch threads: this one also carries Raft's messages, and the first report loads many classes.
                reports.admit(request.getClusterId(), responses).ifPresent(
                        reporter -> host.execute(() -> respond(responses, answer(alarms, reporter, request))));
            } else {
                respond(responses, answer(alarms, request.getDisarm()));
            }
        });
    }

    private static void respond(StreamObserver<AlarmsResponse> responses, AlarmsResponse response) {
        responses.onNext(response);
        responses.onCompleted();
    }

    static AlarmsResponse answer(NodeAlarms alarms, Reporter reporter, AlarmsRequest request) {
        AlarmsResponse.Builder response = answer(alarms, request.getDisarm()).toBuilder();
        if (request.getStatus()) {
            response.setStatus(reporter.status());
        }
        if (request.getElections()) {
            response.setElections(reporter.elections());
        }
        return response.build();
    }

    static AlarmsResponse answer(NodeAlarms alarms, boolean disarm) {
        List<Alarm> disarmed = disarm ? alarms.disarm() : List.of();
        if (!disarmed.isEmpty()) {
            LOG.info("An operator cleared these alarms: {}",
                    disarmed.stream().map(alarm -> alarm.getCode() + " (" + alarm.getDetail() + ")").toList());
        }
        return AlarmsResponse.newBuilder()
                .addAllAlarms(alarms.alarms())
                .addAllDisarmed(disarmed)
                .setNotReady(alarms.notReady().orElse(""))
                .build();
    }
}
