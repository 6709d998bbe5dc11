package io.canvass.benchmarks.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class SyncCheckTest {
    @Test
    void requiresTwoSuccessfulSyncsPerWrite() throws IOException {
        List<String> trace = new ArrayList<>(Collections.nCopies(2 * SyncCheck.WRITES - 1, "71 fdatasync(9</data/wal>) = 0"));
        trace.add("72 fsync(9</data/wal>) = -1 EIO (Input/output error)");
        trace.add("73 fsync(9</data/wal> <unfinished ...>");
        assertThatThrownBy(() -> SyncCheck.judge("etcd", trace)).hasMessageContaining("failed: etcd made 399 sync calls");
        trace.add("73 <... fsync resumed>) = 0");
        assertThat(SyncCheck.judge("etcd", trace)).contains("passed: etcd made 400 sync calls");
    }
}
