package io.canvass.kv.store;

import io.canvass.proto.kv.v1.Add;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.LockSpace;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class KvStoreClaimTest extends StoreTest {
    private long claim(long id) {
        return apply(TestLog.claimed(TestLog.acquire("l", "p", 1000, true), id)).getLockTaken().getTicket().getToken();
    }

    private boolean isHeldAfterWithdrawal(long token, long id) {
        apply(TestLog.claimed(TestLog.release("l", token), id));
        return store.queries().lock(LockSpace.LOCK, Bytes.ofUtf8("l"), 1).holder().isPresent();
    }

    @Test
    void onlyTheLastWithdrawalRemovesATicketEvenAfterARestartAndASnapshot() {
        long token = claim(1);
        claim(2);
        claim(1);
        crashAndRestart();
        installItsOwnCopy();
        assertThat(isHeldAfterWithdrawal(token, 1)).isTrue();
        assertThat(isHeldAfterWithdrawal(token, 1)).as("a duplicate").isTrue();
        assertThat(isHeldAfterWithdrawal(token, 2)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"0,1", "1,0"})
    void aRequestWithoutAClaimKeepsTheTicketUntilItIsReleased(long first, long second) {
        long token = claim(first);
        claim(second);
        assertThat(isHeldAfterWithdrawal(token, 1)).isTrue();
        assertThat(apply(TestLog.release("l", token)).getLockReleased().hasHolder()).isFalse();
    }

    @Test
    void aClaimBeyondTheLimitStillProtectsTheTicket() {
        long token = claim(1);
        for (int id = 2; id <= OwnerRecord.MAX_CLAIMS + 1; id++) {
            claim(id);
        }
        for (int id = 1; id <= OwnerRecord.MAX_CLAIMS; id++) {
            assertThat(isHeldAfterWithdrawal(token, id)).isTrue();
        }
    }

    @Test
    void aClaimRaisesTheFormatAndAnOlderCommandDoesNotLowerIt() {
        claim(1);
        apply(Command.newBuilder().setAdd(Add.newBuilder().setKey(string("n")).setTtlMillis(1000)).build());
        store.close();
        assertThat(StoreFiles.rows(directory.resolve("store"))).contains("0 " + TestLog.hex(string("format")) + " 0000000000000005");
        open();
    }
}
