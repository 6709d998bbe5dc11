package io.canvass.kv.store;

import java.util.List;

import com.google.protobuf.ByteString;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.MigratedKey;
import io.canvass.proto.kv.v1.MigratedLease;
import io.canvass.proto.kv.v1.MigrationStep;

/** Builds the steps of a migration. */
public final class MigrationSteps {
    public static final long SOURCE = 0xcdf8_1819_4e3a_8c32L;

    private MigrationSteps() {}

    public static Command command(long session, long sequence, MigrationStep.Builder step) {
        return Command.newBuilder().setMigration(step.setSession(session).setSequence(sequence)).build();
    }

    public static MigrationStep.Builder claim(long generation, long revision) {
        return MigrationStep.newBuilder()
                .setClaim(MigrationStep.Claim.newBuilder().setGeneration(generation).setSource(SOURCE).setRevision(revision));
    }

    public static MigrationStep.Builder copy(long revision) {
        return MigrationStep.newBuilder().setCopy(MigrationStep.Copy.newBuilder().setRevision(revision));
    }

    public static MigrationStep.Builder load(List<MigratedKey> keys) {
        return MigrationStep.newBuilder().setLoad(MigrationStep.Load.newBuilder().addAllKey(keys));
    }

    public static MigrationStep.Builder loadLast(List<MigratedKey> keys) {
        return MigrationStep.newBuilder().setLoad(MigrationStep.Load.newBuilder().addAllKey(keys).setLast(true));
    }

    public static MigrationStep.Builder follow(List<MigratedKey> events, long through) {
        return MigrationStep.newBuilder().setFollow(MigrationStep.Follow.newBuilder().addAllEvent(events).setThrough(through));
    }

    public static MigrationStep.Builder lease(long id, long ttlMillis) {
        return MigrationStep.newBuilder()
                .setLeases(MigrationStep.SetLeases.newBuilder().addLease(MigratedLease.newBuilder().setId(id).setTtlMillis(ttlMillis)));
    }

    public static MigrationStep.Builder finish(long revision, long keys, long leases) {
        return MigrationStep.newBuilder().setFinish(MigrationStep.Finish.newBuilder().setRevision(revision).setKeys(keys).setLeases(leases));
    }

    public static MigrationStep.Builder abandon(long generation) {
        return MigrationStep.newBuilder().setAbandon(MigrationStep.Abandon.newBuilder().setGeneration(generation));
    }

    /** A key that was created at this revision. */
    public static MigratedKey key(String key, long revision, long lease) {
        return MigratedKey.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8("at " + revision))
                .setCreateRevision(revision)
                .setModRevision(revision)
                .setVersion(1)
                .setLease(lease)
                .build();
    }
}
