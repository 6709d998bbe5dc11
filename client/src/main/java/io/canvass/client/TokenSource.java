package io.canvass.client;

import java.util.function.Supplier;

/**
 * A supplier for {@link CanvassClient.Builder#token(Supplier)} that learns when a node refuses its token, so that it
 * can renew it early. The client then asks again, and repeats the request if it gets another token. Must be
 * thread-safe.
 */
@FunctionalInterface
public interface TokenSource extends Supplier<String> {
    /** Reports that a node has not accepted the token, which may be an earlier one. Must neither block nor throw. */
    default void rejected(String token) {}
}
