package io.canvass.client;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class NamePathsTest {
    @ParameterizedTest
    @ValueSource(strings = {"a/b", "a b;c%", "gr\u00fcn", "...", ".a/..b/c.", "watch", "tv/watch/1", "a/\u2028"})
    void aNameThatOlderServersAcceptIsSentInThePlainForm(String name) {
        assertThat(Names.queuePath("locks", name)).startsWith("/v1/locks/");
        assertThat(Names.counterPath(name + "/watch")).startsWith("/v1/counters/");
    }

    @Test
    void bothFormsAreObservedAsOneResource() {
        assertThat(Request.of("PUT", Names.queuePath("locks", "/a")).resource()).isEqualTo("locks");
    }
}
