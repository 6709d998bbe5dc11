package io.canvass.kv.node.security;

/**
 * The parts of a request that authorization and auditing need.
 *
 * @param path the raw path, without the query
 * @param remote the client's address
 * @param id the request ID
 * @param written filled only if writes are audited
 */
public record Call(Caller caller, String method, String path, String remote, String id, WrittenKeys written) {
    /** The request that the current thread is serving. If unbound, the caller is unauthenticated. */
    public static final ScopedValue<Call> CURRENT = ScopedValue.newInstance();

    public Call(Caller caller, String method, String path, String remote, String id) {
        this(caller, method, path, remote, id, new WrittenKeys());
    }

    /** Creates a call that has no HTTP request. */
    static Call of(Caller caller) {
        return new Call(caller, "", "", "", "");
    }
}
