package io.canvass.kv.http.request;

import java.util.List;
import java.util.function.Function;

import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.Right;
import jakarta.servlet.http.HttpServletRequest;

/**
 * The rights needed to call an endpoint, checked before its handler runs. The keys that the handler then reads and writes are
 * checked separately ({@link io.canvass.kv.node.service.GuardedQueries}, {@link io.canvass.kv.store.model.CommandNeeds}).
 *
 * @param needs the rights that a request needs; if empty, any authenticated caller is allowed
 * @param isOpen whether unauthenticated callers are allowed
 * @param isAdministrative whether the endpoint manages rights or the cluster, as opposed to keys, leases or locks
 */
public record Access(Function<HttpServletRequest, List<RequiredPermission>> needs, boolean isOpen, boolean isAdministrative) {
    /** Requires no authentication. */
    public static final Access OPEN = new Access(_ -> List.of(), true, false);

    /** Allows any authenticated caller. */
    public static final Access KNOWN = new Access(_ -> List.of(), false, false);

    /** Requires one of these rights, on any prefix. */
    public static Access to(Right... anyOf) {
        List<RequiredPermission> needs = List.of(RequiredPermission.of(anyOf));
        boolean administrative = List.of(anyOf).stream().noneMatch(Right::isOnNames);
        return new Access(_ -> needs, false, administrative);
    }

    /** Requires a right on the key in the path. */
    public static Access toKey(Right right) {
        return new Access(
                request -> List.of(RequiredPermission.on(right, KeyPath.KEYS.parse(RawPath.of(request)))), false, false);
    }
}
