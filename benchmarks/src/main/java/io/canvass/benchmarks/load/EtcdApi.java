package io.canvass.benchmarks.load;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** The methods and messages of etcd's API that several loads use. The field numbers are those in {@code proto/etcd}. */
final class EtcdApi {
    static final String RANGE = "/etcdserverpb.KV/Range";
    static final String PUT = "/etcdserverpb.KV/Put";

    private EtcdApi() {}

    /** The prefix, followed by the number in nine digits. */
    static byte[] key(String prefix, int number) {
        byte[] key = Arrays.copyOf(prefix.getBytes(StandardCharsets.US_ASCII), prefix.length() + RequestTemplate.DIGITS);
        int rest = number;
        for (int i = key.length - 1; i >= prefix.length(); i--, rest /= 10) {
            key[i] = (byte) ('0' + rest % 10);
        }
        return key;
    }

    /** A PutRequest with a random value. */
    static byte[] put(byte[] key, int valueBytes) {
        return new Message.Builder().bytes(1, key).bytes(2, RequestTemplate.randomValue(valueBytes)).build();
    }

    /** A RangeRequest for one key. */
    static byte[] get(byte[] key) {
        return new Message.Builder().bytes(1, key).build();
    }

    /** The start of a RangeRequest or a WatchCreateRequest. The end is exclusive. */
    static Message.Builder range(String prefix, int from, int to) {
        return new Message.Builder().bytes(1, key(prefix, from)).bytes(2, key(prefix, to));
    }

    /** The revision in the header of any response. */
    static long revision(Message response) {
        return response.first(1).number(3);
    }

    static long modRevision(Message keyValue) {
        return keyValue.number(3);
    }

    /** Whether a KeyValue has this key, and a value of at least this length. */
    static boolean holds(Message keyValue, byte[] key, int valueBytes) {
        return keyValue.first(1).is(key) && keyValue.first(5).length() >= valueBytes;
    }
}
