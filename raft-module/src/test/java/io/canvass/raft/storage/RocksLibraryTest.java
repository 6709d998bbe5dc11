package io.canvass.raft.storage;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.rocksdb.Env;
import org.rocksdb.Priority;

import static org.assertj.core.api.Assertions.assertThat;

class RocksLibraryTest {
    @ParameterizedTest
    @EnumSource(names = {"HIGH", "LOW"})
    void theLogAndTheStateEachHaveAThreadToFlushAndOneToCompact(Priority pool) {
        RocksLibrary.load();

        assertThat(Env.getDefault().getBackgroundThreads(pool)).isGreaterThanOrEqualTo(2);
    }
}
