package io.canvass.kv.store;

import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.model.FolderKeys;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Refused.Reason;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.canvass.kv.store.KeyedCommands.by;
import static io.canvass.kv.store.KeyedCommands.principal;
import static io.canvass.kv.store.KeyedCommands.right;
import static io.canvass.kv.store.KeyedCommands.txn;
import static io.canvass.kv.store.TestLog.applyAll;
import static org.assertj.core.api.Assertions.assertThat;

/** A principal's reports and proposals have one limit, in all folders together. */
class FolderUsageTest extends StoreTest {
    private static final int LIMIT = 256 << 20;
    private static final int SIZE = 256 << 10;
    private static final int KEYS = LIMIT / SIZE;

    private long lease;

    @BeforeEach
    void createPrincipals() {
        for (String name : new String[] {"shop", "billing"}) {
            applyAll(store, principal(name, right(Right.WRITE, "app/")));
        }
        lease = apply(by("shop", TestLog.grant(60_000))).getLease().getId();
    }

    private static String key(int folder, String name) {
        return FolderKeys.of("app/" + folder + "/") + name;
    }

    private static String report(int folder) {
        return key(folder, "instances/shop/a");
    }

    /** A put that counts with this size. */
    private Command put(String key, int size) {
        Command.Builder put = TestLog.putWithLease(key, "", lease).toBuilder();
        put.getPutBuilder().setValue(ByteString.copyFrom(new byte[Math.max(0, size - 1024 - key.length())]));
        return put.build();
    }

    private static Command as(String principal, Command command) {
        Command.Builder signed = by(principal, command).toBuilder();
        signed.getAuthorityBuilder().setFollowsFolders(true);
        return signed.build();
    }

    private void accept(Command command) {
        assertThat(apply(as("shop", command)).getRefused().getDetail()).isEmpty();
    }

    private void refuse(Command command) {
        assertThat(whyRefused(as("shop", command))).isEqualTo(Reason.TOO_MANY_REPORTS);
    }

    /** Sends one report too many, in the same batches as the others. */
    private void fill() {
        assertThat(applyAll(store, IntStream.rangeClosed(0, KEYS).mapToObj(folder -> as("shop", put(report(folder), SIZE)))
                .toList()).stream().map(result -> result.getRefused().getReason()).toList())
                .containsOnlyOnce(Reason.TOO_MANY_REPORTS).endsWith(Reason.TOO_MANY_REPORTS);
    }

    private static Command together(Command... puts) {
        return txn(Stream.of(puts).map(KeyedCommands::operation));
    }

    @Test
    void theLimitHoldsForEachWayToWriteAndFreedSpaceIsUsedAgain() {
        fill();
        crashAndRestart();
        installItsOwnCopy();
        refuse(put(report(0), SIZE + 1));
        refuse(put(key(0, "proposal"), 2000));
        refuse(together(put(key(0, "proposed/a"), 2000)));
        accept(put(report(0), SIZE));
        accept(together(put(key(0, "kept/a"), SIZE), put(key(0, "pushes/a"), 2000), put("app/a", SIZE)));
        assertThat(apply(as("billing", TestLog.putWithTtl(key(0, "instances/billing/a"), "{}", 1000))).hasWritten()).isTrue();

        accept(put(report(0), SIZE / 2));
        refuse(together(put(report(-1), SIZE / 4), put(report(-2), SIZE / 4 + 1)));
        accept(together(put(report(-1), SIZE / 4), put(report(-2), SIZE / 4)));

        apply(TestLog.delete(report(1)));
        apply(TestLog.put(report(2), "by an admin"));
        apply(as("billing", TestLog.deleteRange(TestLog.prefix(key(3, "instances/")))));
        Command.Builder keeping = put(report(2), 0).toBuilder();
        keeping.getPutBuilder().setKeepValue(true);
        accept(put(key(0, "proposed/a"), 3 * SIZE));
        refuse(keeping.build());
        assertThat(apply(as("billing", TestLog.putWithTtl(key(0, "proposed/a"), "+", 1000))).hasWritten()).isTrue();
        accept(keeping.build());

        apply(TestLog.expire(TestLog.EPOCH, lease, 0));
        lease = apply(by("shop", TestLog.grant(60_000))).getLease().getId();
        fill();

        int empty = 0;
        for (long bytes = 0; (bytes += 1024 + key(empty, "instances/shop/refused").length()) <= 1 << 20; empty++) {
            accept(put(key(empty, "instances/shop/refused"), 0));
        }
        refuse(put(key(empty, "instances/shop/refused"), 0));
        accept(put(report(0), SIZE));
    }
}
