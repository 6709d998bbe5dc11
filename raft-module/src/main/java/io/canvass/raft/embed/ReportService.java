package io.canvass.raft.embed;

import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import io.canvass.proto.raft.v1.ReportRequest;
import io.canvass.proto.raft.v1.ReportResponse;
import io.canvass.proto.raft.v1.ReportResponse.Stage;
import io.canvass.proto.raft.v1.ReportsGrpc;
import io.canvass.raft.bootstrap.NodeReport;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.transport.ServedToStrangers;
import io.grpc.stub.StreamObserver;

/** Tells a replica with an empty data directory whether this replica belongs to a cluster. */
final class ReportService extends ReportsGrpc.ReportsImplBase implements ServedToStrangers {
    private final String nodeId;
    private final Supplier<NodeReport> report;

    ReportService(String nodeId, Supplier<NodeReport> report) {
        this.nodeId = nodeId;
        this.report = report;
    }

    @Override
    public void report(ReportRequest request, StreamObserver<ReportResponse> response) {
        ReportResponse.Builder wire = switch (report.get()) {
            case NodeReport.Empty empty -> encode(Stage.STAGE_EMPTY, empty.directoryId(), empty.initialVoters());
            case NodeReport.Formatted formatted -> encode(Stage.STAGE_FORMATTED, formatted.clusterId(), formatted.first());
            case NodeReport.Formed formed ->
                encode(Stage.STAGE_FORMED, formed.clusterId(), formed.configuration()).setIndex(formed.index());
            case NodeReport.Unknown _, NodeReport.Silent _, NodeReport.Joining _ -> ReportResponse.newBuilder();
        };
        response.onNext(wire.setNodeId(nodeId).build());
        response.onCompleted();
    }

    private static ReportResponse.Builder encode(Stage stage, UUID id, Configuration configuration) {
        return ReportResponse.newBuilder()
                .setStage(stage)
                .setId(id.toString())
                .setConfiguration(ByteString.copyFrom(configuration.encode().array()));
    }

    /** @throws IllegalArgumentException if the response is malformed */
    static NodeReport decode(ReportResponse wire, String expectedNodeId) {
        if (!wire.getNodeId().equals(expectedNodeId)) {
            return new NodeReport.Silent("its address belongs to " + wire.getNodeId());
        }
        return switch (wire.getStage()) {
            case STAGE_EMPTY -> new NodeReport.Empty(configuration(wire), Optional.empty(), UUID.fromString(wire.getId()));
            case STAGE_FORMATTED -> new NodeReport.Formatted(UUID.fromString(wire.getId()), configuration(wire));
            case STAGE_FORMED -> new NodeReport.Formed(UUID.fromString(wire.getId()), configuration(wire), wire.getIndex());
            case STAGE_UNSPECIFIED, UNRECOGNIZED -> new NodeReport.Silent("it is starting");
        };
    }

    private static Configuration configuration(ReportResponse wire) {
        return Configuration.decode(Bytes.wrap(wire.getConfiguration().toByteArray()));
    }
}
