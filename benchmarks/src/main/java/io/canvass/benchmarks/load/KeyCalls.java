package io.canvass.benchmarks.load;

import java.util.Optional;
import java.util.function.IntSupplier;

/** gRPC calls for single keys. */
final class KeyCalls {
    private KeyCalls() {}

    record Put(LoadOptions options, IntSupplier keys) implements Callers.Caller {
        @Override
        public String path() {
            return EtcdApi.PUT;
        }

        @Override
        public byte[] request() {
            return EtcdApi.put(EtcdApi.key(RequestTemplate.KEY_PREFIX, keys.getAsInt()), options.payloadBytes());
        }

        @Override
        public Optional<String> check(Message response) {
            return Callers.Caller.unless(EtcdApi.revision(response) > 0, "revision missing");
        }
    }

    /** A linearizable read. */
    static final class Get implements Callers.Caller {
        private final LoadOptions options;
        private final IntSupplier keys;
        private byte[] key = {};

        Get(LoadOptions options, IntSupplier keys) {
            this.options = options;
            this.keys = keys;
        }

        @Override
        public String path() {
            return EtcdApi.RANGE;
        }

        @Override
        public byte[] request() {
            key = EtcdApi.key(RequestTemplate.KEY_PREFIX, keys.getAsInt());
            return EtcdApi.get(key);
        }

        @Override
        public Optional<String> check(Message response) {
            return Callers.Caller.unless(EtcdApi.holds(response.first(2), key, options.payloadBytes()), "value missing or short");
        }
    }
}
