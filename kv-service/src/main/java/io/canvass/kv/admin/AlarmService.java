package io.canvass.kv.admin;

import java.util.List;
import java.util.UUID;

import io.canvass.kv.replica.NodeAlarms;
import io.canvass.kv.replica.ServiceGate;
import io.canvass.proto.kv.v1.Alarm;
import io.canvass.proto.kv.v1.AlarmsGrpc;
import io.canvass.proto.kv.v1.AlarmsRequest;
import io.canvass.proto.kv.v1.AlarmsResponse;
import io.grpc.stub.StreamObserver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports this node's alarms to other nodes. */
public final class AlarmService extends AlarmsGrpc.AlarmsImplBase {
    private static final Logger LOG = LoggerFactory.getLogger(AlarmService.class);
    private final ServiceGate<NodeAlarms> gate = new ServiceGate<>();

    AlarmService() {}

    /** Called once, when the replica is open. Requests that arrive earlier are refused. */
    void attach(NodeAlarms alarms, UUID clusterId) {
        gate.open(clusterId, alarms);
    }

    @Override
    public void tell(AlarmsRequest request, StreamObserver<AlarmsResponse> responses) {
        gate.admit(request.getClusterId(), responses).ifPresent(alarms -> {
            responses.onNext(answer(alarms, request.getDisarm()));
            responses.onCompleted();
        });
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
