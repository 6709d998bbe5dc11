package io.canvass.kv.store;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

import io.canvass.kv.store.model.AuthState;
import io.canvass.kv.store.model.FolderKeys;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.LockName;
import io.canvass.kv.store.model.Principal;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.Right;
import io.canvass.kv.store.model.Role;
import io.canvass.raft.core.Bytes;

/**
 * Checks that a principal may delete everything that is attached to a lease. One seek skips all attachments under one
 * grant, so the cost depends on the number of grants, not on the number of attachments.
 */
final class AttachmentRights {
    /** The length of the terminator that follows an escaped name. */
    private static final int TERMINATOR_BYTES = 2;

    private final ApplyBatch batch;
    private final List<Role.Grant> grants;
    private final String principal;
    private final boolean followsFolders;

    /** @param followsFolders whether keys under the reserved prefix follow the rules of {@link FolderKeys} */
    AttachmentRights(ApplyBatch batch, AuthState auth, Principal principal, boolean followsFolders) {
        this.principal = principal.name();
        this.followsFolders = followsFolders;
        this.batch = batch;
        this.grants = auth.grantsOf(principal);
    }

    boolean coverAll(long lease) {
        KeySpan rest = Leases.attachments(lease);
        for (List<byte[]> next = batch.rowsIn(rest, 1); !next.isEmpty(); next = batch.rowsIn(rest, 1)) {
            Optional<byte[]> granted = endOfGranted(lease, next.getFirst());
            if (granted.isEmpty()) {
                return false;
            }
            rest = new KeySpan(Bytes.wrap(granted.get()), rest.end(), 0);
        }
        return true;
    }

    /** The end of the rows that one grant covers together with this row. Empty if no grant covers the row. */
    private Optional<byte[]> endOfGranted(long lease, byte[] row) {
        byte[] what = SystemLayout.attached(row);
        if (SystemLayout.attachmentKind(row) == SystemLayout.ATTACHED_KEY) {
            return granted(Right.WRITE, what).map(span -> span.end()
                    .map(end -> SystemLayout.attachment(lease, SystemLayout.ATTACHED_KEY, end.array()))
                    .orElseGet(() -> SystemLayout.attachment(lease, SystemLayout.ATTACHED_TICKET, new byte[0])));
        }
        LockName lock = SystemLayout.lockOf(what);
        return granted(Right.LOCK, lock.name()).map(prefix -> {
            byte[] escaped = KeyLayout.terminated(prefix.start().array(), 0);
            byte[] start = ByteBuffer.allocate(1 + escaped.length).put(lock.space()).put(escaped).array();
            return SystemLayout.attachment(
                    lease, SystemLayout.ATTACHED_TICKET, Arrays.copyOf(start, start.length - TERMINATOR_BYTES));
        }).flatMap(KeySpan::endOf);
    }

    private Optional<KeySpan> granted(Right right, byte[] name) {
        RequiredPermission need = RequiredPermission.on(right, Bytes.wrap(name));
        if (followsFolders && right == Right.WRITE && FolderKeys.contains(Bytes.wrap(name))) {
            RequiredPermission ofFolder = FolderKeys.inPlaceOf(need, principal);
            return grants.stream().filter(grant -> grant.covers(ofFolder)).findFirst().map(_ -> need.span());
        }
        return grants.stream().filter(grant -> grant.covers(need)).findFirst().map(Role.Grant::span);
    }
}
