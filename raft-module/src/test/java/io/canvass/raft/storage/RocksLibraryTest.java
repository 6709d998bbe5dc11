package io.canvass.raft.storage;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.Env;
import org.rocksdb.Priority;

import static org.assertj.core.api.Assertions.assertThat;

class RocksLibraryTest {
    @ParameterizedTest
    @CsvSource({"HIGH, 1", "LOW, 2"})
    void theStateCannotTakeAllThreadsOfAPool(Priority pool, int ofState) {
        RocksLibrary.load();

        assertThat(Env.getDefault().getBackgroundThreads(pool)).isGreaterThan(ofState);
    }
}
