package io.canvass.raft.transport;

import java.util.List;

import io.canvass.proto.raft.v1.Frame;
import io.canvass.proto.raft.v1.IdentityCheck;

/**
 * Sends and handles identity-check frames. A process uses them to show that it is alive, or to announce that it is leaving because
 * its data directory was copied. See {@link StreamTable}.
 */
final class IdentityChecks {
    private IdentityChecks() {}

    /** @param claimant the process that claims the same identity as the peer on these streams */
    static void ask(List<PeerStream> streams, long claimant) {
        streams.forEach(stream -> stream.signal(frame(IdentityCheck.Kind.ASKED, claimant)));
    }

    static Frame withdrawal() {
        return frame(IdentityCheck.Kind.WITHDRAWN, 0);
    }

    /** A frame that every release accepts and ignores. */
    static Frame ignored() {
        return frame(IdentityCheck.Kind.KIND_UNSPECIFIED, 0);
    }

    static void take(IdentityCheck check, PeerStream from, StreamTable<PeerStream> table) {
        switch (check.getKind()) {
            case ASKED -> from.signal(frame(IdentityCheck.Kind.ANSWERED, check.getClaimant()));
            case ANSWERED -> table.confirmed(from, check.getClaimant());
            case WITHDRAWN -> table.withdrawn(from);
            case KIND_UNSPECIFIED, UNRECOGNIZED -> {
                // Ignore kinds from newer releases.
            }
        }
    }

    private static Frame frame(IdentityCheck.Kind kind, long claimant) {
        return Frame.newBuilder()
                .setIdentityCheck(IdentityCheck.newBuilder().setKind(kind).setClaimant(claimant))
                .build();
    }
}
