package io.canvass.kv.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

import com.google.protobuf.ByteString;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Compare;
import io.canvass.proto.kv.v1.Delete;
import io.canvass.proto.kv.v1.Get;
import io.canvass.proto.kv.v1.KeyRange;
import io.canvass.proto.kv.v1.KeyValue;
import io.canvass.proto.kv.v1.LockAcquire;
import io.canvass.proto.kv.v1.LockSpace;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.Ticket;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.raft.core.Bytes;

/**
 * Generates random commands that refer to existing leases, lock tokens, stored results and principals. Purely random
 * commands would rarely hit them. The output depends only on the seed and the model.
 */
final class LiveCommands {
    /** Few keys, so that commands interact. */
    static final List<Bytes> KEYS = keys();

    private static final int MAX_OPERATIONS = 7;
    private static final int MAX_LEASES = 12;
    /** Each run begins with the commands and formats of earlier releases. */
    private static final int COMMANDS_BEFORE_UPGRADE = 1500;

    private final SplittableRandom random;
    private final StoreModel model;
    private final LiveRights rights;
    private final List<Command> sentOnce = new ArrayList<>();
    private long onceKeys;
    private long drawn;

    LiveCommands(SplittableRandom random, StoreModel model) {
        this.random = random;
        this.model = model;
        this.rights = new LiveRights(random, model);
    }

    private static List<Bytes> keys() {
        List<Bytes> keys = new ArrayList<>();
        for (String folder : List.of("a", "a/", "b/")) {
            for (int number = 0; number < 6; number++) {
                keys.add(Bytes.ofUtf8(folder + number));
            }
        }
        keys.add(Bytes.EMPTY);
        keys.add(Bytes.wrap(new byte[] {0}));
        keys.add(Bytes.wrap(new byte[] {'a', 0, -1}));
        return List.copyOf(keys);
    }

    Command next() {
        if (!sentOnce.isEmpty() && isOneIn(12)) {
            return pick(sentOnce);
        }
        Command plain = rights.onBehalf(plain());
        return isOneIn(8) ? once(plain) : plain;
    }

    private Command once(Command plain) {
        // Sometimes reuse the idempotency key of a different command.
        long key = isOneIn(10) ? random.nextLong(onceKeys + 1) : onceKeys++;
        Command once = TestLog.once("once-" + key, "digest-" + random.nextInt(3), plain);
        sentOnce.add(once);
        if (sentOnce.size() > 20) {
            sentOnce.removeFirst();
        }
        return once;
    }

    private Command plain() {
        if (++drawn > COMMANDS_BEFORE_UPGRADE && random.nextBoolean()) {
            EtcdCommands newer =
                    new EtcdCommands(random, KEYS.stream().map(TestLog::string).toList(), model.revision(), model.leases().ids());
            return isOneIn(100) ? newer.compaction() : newer.next();
        }
        int kind = random.nextInt(100);
        if (kind < 45) {
            return Command.newBuilder().setTxn(txn()).build();
        } else if (kind < 57) {
            return Command.newBuilder().setPut(put(key()).setReturnPrevious(random.nextBoolean())).build();
        } else if (kind < 63) {
            return TestLog.returningPrevious(TestLog.delete(key()));
        } else if (kind < 66) {
            return TestLog.deleteRange(range());
        } else if (kind < 71) {
            return TestLog.add(key().toStringUtf8(), random.nextInt(-3, 4));
        } else if (kind < 82) {
            return lease();
        } else if (kind < 93) {
            return lock();
        } else if (kind < 98) {
            return rights.change();
        } else if (isOneIn(4)) {
            return TestLog.raise(random.nextInt(1, 4));
        }
        // Keep compactions rare, because each starts disk work.
        return isOneIn(4)
                ? TestLog.compact(random.nextLong(model.compactRevision(), model.revision() + 2))
                : TestLog.keepAlive(liveLease());
    }

    private Command lease() {
        boolean many = model.leases().ids().size() > MAX_LEASES;
        return switch (random.nextInt(many ? 2 : 0, 6)) {
            case 0, 1 -> TestLog.grant(1000);
            case 2 -> TestLog.keepAlive(liveLease());
            case 3, 4 -> TestLog.revoke(liveLease());
            default -> {
                long lease = liveLease();
                long epoch = isOneIn(8) ? TestLog.EPOCH - 1 : TestLog.EPOCH;
                yield TestLog.expire(epoch, lease, model.leases().renewals(lease) + (isOneIn(8) ? 1 : 0));
            }
        };
    }

    private Command lock() {
        Command command = TestLog.claimed(unclaimedLock(), random.nextInt(3));
        List<Ticket> queue = model.leases().queue(command.getLockAcquire().getName());
        if (!command.hasLockAcquire() || queue.isEmpty() || random.nextInt(3) != 0) {
            return command;
        }
        return command.toBuilder().setLockAcquire(command.getLockAcquire().toBuilder().setToken(pick(queue).getToken())).build();
    }

    private Command unclaimedLock() {
        ByteString name = ByteString.copyFromUtf8(pick(RandomCommands.LOCKS));
        List<Ticket> queue = model.leases().queue(name);
        if (!queue.isEmpty() && random.nextInt(3) == 0) {
            return TestLog.release(name.toStringUtf8(), pick(queue).getToken() + (isOneIn(10) ? 1 : 0));
        }
        LockAcquire.Builder acquire = LockAcquire.newBuilder()
                .setSpace(LockSpace.LOCK)
                .setName(name)
                .setOwner(ByteString.copyFromUtf8(pick(List.of("p", "q", "r", "s"))))
                .setWait(random.nextInt(4) > 0);
        return Command.newBuilder()
                .setLockAcquire(random.nextBoolean() ? acquire.setTtlMillis(1000) : acquire.setLease(liveLease()))
                .build();
    }

    private Txn txn() {
        Txn.Builder txn = Txn.newBuilder();
        for (int i = random.nextInt(3); i > 0; i--) {
            txn.addCompare(compare());
        }
        return txn.addAllThen(operations()).addAllOtherwise(operations()).build();
    }

    /** The operations mostly use distinct keys, as transactions require, and often share a lease. */
    private List<Operation> operations() {
        List<Operation> operations = new ArrayList<>();
        List<Bytes> left = new ArrayList<>(KEYS);
        long lease = liveLease();
        for (int i = random.nextInt(MAX_OPERATIONS); i > 0; i--) {
            ByteString key = TestLog.string(isOneIn(200) ? pick(KEYS) : left.remove(random.nextInt(left.size())));
            operations.add(operation(key, lease));
        }
        return operations;
    }

    private Operation operation(ByteString key, long lease) {
        Operation.Builder operation = Operation.newBuilder();
        int kind = random.nextInt(20);
        if (kind < 5) {
            return operation.setPut(put(key).setLease(lease)).build();
        } else if (kind < 10) {
            return operation.setPut(put(key).setReturnPrevious(random.nextBoolean())).build();
        } else if (kind < 16) {
            return operation.setDelete(Delete.newBuilder().setKey(key).setReturnPrevious(random.nextBoolean())).build();
        } else if (kind < 19) {
            return operation.setGet(Get.newBuilder().setKey(key)).build();
        }
        return operation.setDeleteRange(narrow(key)).build();
    }

    private Put.Builder put(ByteString key) {
        Put.Builder put = Put.newBuilder().setKey(key).setValue(ByteString.copyFromUtf8(Integer.toString(random.nextInt(50))));
        return switch (random.nextInt(4)) {
            case 0 -> put.setTtlMillis(1000);
            case 1, 2 -> put.setLease(liveLease());
            default -> put;
        };
    }

    private Compare compare() {
        ByteString key = key();
        KeyValue item = model.item(key).orElse(KeyValue.getDefaultInstance());
        Compare.Builder compare = Compare.newBuilder()
                .setKey(key)
                .setRelation(pick(List.of(Compare.Relation.EQUAL, Compare.Relation.EQUAL, Compare.Relation.LESS_OR_EQUAL)));
        return switch (random.nextInt(5)) {
            case 0 -> compare.setVersion(item.getVersion()).build();
            case 1 -> compare.setModRevision(item.getModRevision()).build();
            case 2 -> compare.setLease(item.getLease()).build();
            case 3 -> compare.setValue(item.getValue()).build();
            default -> compare.setRelation(Compare.Relation.EQUAL).setExists(random.nextBoolean()).build();
        };
    }

    private KeyRange range() {
        return isOneIn(10)
                ? KeyRange.newBuilder().setStart(key()).setUnbounded(true).build()
                : KeyRange.newBuilder().setStart(key()).setPrefix(true).build();
    }

    /** A small range that starts at the key, so that it rarely overlaps another operation. */
    private static KeyRange narrow(ByteString key) {
        return KeyRange.newBuilder().setStart(key).setEnd(key.concat(ByteString.copyFrom(new byte[] {1}))).build();
    }

    private ByteString key() {
        return TestLog.string(pick(KEYS));
    }

    /** Occasionally returns a lease that has ended. */
    private long liveLease() {
        List<Long> ids = model.leases().ids();
        Optional<Long> live = ids.isEmpty() || isOneIn(30) ? Optional.empty() : Optional.of(pick(ids));
        return live.orElse(1L + random.nextInt(50));
    }

    private boolean isOneIn(int many) {
        return random.nextInt(many) == 0;
    }

    private <T> T pick(List<T> from) {
        return from.get(random.nextInt(from.size()));
    }
}
