package io.canvass.kv.security;

/**
 * The parts of a request that authorization and auditing need.
 *
 * @param path the raw path, without the query
 * @param remote the client's address
 * @param id the request ID
 */
public record Call(Caller caller, String method, String path, String remote, String id) {
    /** The request that the current thread is serving. If unbound, the caller is unauthenticated. */
    public static final ScopedValue<Call> CURRENT = ScopedValue.newInstance();

    /** Creates a call that has no HTTP request. */
    static Call of(Caller caller) {
        return new Call(caller, "", "", "", "");
    }
}
