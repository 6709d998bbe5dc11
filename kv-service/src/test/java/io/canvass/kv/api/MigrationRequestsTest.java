package io.canvass.kv.api;

import java.util.List;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.canvass.kv.node.security.AuditLog;
import io.canvass.kv.store.MigrationSteps;
import io.canvass.proto.kv.v1.MigratedKey;
import io.canvass.proto.kv.v1.MigrationStep;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** What {@code /v1/migration} checks before a step reaches the log. */
class MigrationRequestsTest extends ApiTest {
    private Wire.Reply post(String kind, MigrationStep.Builder step) {
        return post(kind, step.setSession(1).setSequence(1).build().toByteArray());
    }

    private Wire.Reply post(String kind, byte[] body) {
        return http.call("POST", "/v1/migration/" + kind, body, "Content-Type: application/x-protobuf");
    }

    @Test
    void aStepThatCouldHaltAReplicaOrExceedsALimitIsNotProposed() {
        UnknownFieldSet newer = UnknownFieldSet.newBuilder().addField(99, UnknownFieldSet.Field.newBuilder().addVarint(1).build()).build();
        MigratedKey.Builder key = MigrationSteps.key("a", 5, 0).toBuilder();
        ByteString tooLarge = ByteString.copyFrom(new byte[TestServer.SMALL.value().maxBytes() + 1]);

        assertProblem(post("load", MigrationSteps.load(List.of(key.clone().setUnknownFields(newer).build()))), 400, "invalid-request");
        assertProblem(post("load", MigrationSteps.load(List.of(key.setValue(tooLarge).build()))), 413, "value-too-large");
        assertProblem(post("claim", new byte[] {-1}), 400, "invalid-request");
        assertProblem(post("finish", MigrationSteps.claim(0, 5)), 400, "invalid-request");
        assertProblem(http.get("/v1/migration?list=locks"), 400, "invalid-request");
        assertThat(store.commands()).isEmpty();
    }

    @Test
    void aStepIsAuditedWithItsKind() {
        AuditLog audit = server.bean(AuditLog.class);
        long before = audit.page(0, 1).newest();

        assertThat(post("claim", MigrationSteps.claim(0, 5)).status()).isEqualTo(200);

        await().untilAsserted(() -> assertThat(audit.page(before, 10).entries()).extracting(AuditLog.Entry::path).contains("/v1/migration/claim"));
    }
}
