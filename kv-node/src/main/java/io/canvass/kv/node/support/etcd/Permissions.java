package io.canvass.kv.node.support.etcd;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.Right;
import io.canvass.kv.store.model.Role;
import io.canvass.kv.store.model.Validity;
import io.canvass.proto.etcd.Permission;
import io.canvass.proto.kv.v1.KeyRange;
import io.canvass.proto.kv.v1.RolePut;

/** Converts between etcd's permissions and a role's grants. Each range is kept exactly. */
public final class Permissions {
    private static final Permission EVERYTHING =
            Permission.newBuilder().setPermType(Permission.Type.READWRITE).setRangeEnd(EtcdKeys.ZERO).build();

    private Permissions() {}

    /** A role as etcd would treat it. A permission on an empty range, which older versions accept, grants nothing. */
    public static RolePut role(String name, List<Permission> permissions) {
        if (name.equals(Role.ROOT.name())) {
            return Role.ROOT.wire();
        }
        List<Role.Grant> grants = permissions.stream()
                .flatMap(one -> rights(one).stream().map(right -> new Role.Grant(right, Validity.span(range(one.getKey(), one.getRangeEnd())))))
                .filter(grant -> !grant.span().isEmpty())
                .distinct()
                .toList();
        return new Role(name, grants).wire();
    }

    public static List<Right> rights(Permission permission) {
        return switch (permission.getPermType()) {
            case READ -> List.of(Right.READ);
            case WRITE -> List.of(Right.WRITE);
            case READWRITE -> List.of(Right.READ, Right.WRITE);
            case UNRECOGNIZED -> List.of();
        };
    }

    /** No key is empty, so the keys from the byte 0 on are those of the empty prefix. */
    public static KeyRange range(ByteString key, ByteString end) {
        return EtcdKeys.range(key.equals(EtcdKeys.ZERO) && end.equals(EtcdKeys.ZERO) ? ByteString.EMPTY : key, end);
    }

    /** Leaves out the rights that etcd lacks. */
    public static List<Permission> of(Role role) {
        if (role.grants().containsAll(Role.ROOT.grants())) {
            return List.of(EVERYTHING);
        }
        Map<KeySpan, Permission.Type> types = new LinkedHashMap<>();
        role.grants().stream().filter(grant -> grant.right().isOnKeys()).forEach(grant -> types.merge(
                grant.span(),
                grant.right() == Right.READ ? Permission.Type.READ : Permission.Type.WRITE,
                (one, other) -> one == other ? one : Permission.Type.READWRITE));
        return types.entrySet().stream()
                .map(entry -> on(entry.getKey()).setPermType(entry.getValue()).build())
                .sorted(Comparator.comparing(Permission::getKey, ByteString.unsignedLexicographicalComparator()))
                .toList();
    }

    private static Permission.Builder on(KeySpan span) {
        return Permission.newBuilder()
                .setKey(span.equals(KeySpan.ALL) ? EtcdKeys.ZERO : ByteString.copyFrom(span.start().array()))
                .setRangeEnd(span.isOnly() ? ByteString.EMPTY : span.end().map(end -> ByteString.copyFrom(end.array())).orElse(EtcdKeys.ZERO));
    }
}
