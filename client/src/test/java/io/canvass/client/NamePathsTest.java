package io.canvass.client;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class NamePathsTest {
    @ParameterizedTest
    @ValueSource(strings = {"a/b", "...", ".a/..b/c.", "watch", "tv/watch/1"})
    void aNameThatNoProxyAltersIsSentInThePlainForm(String name) {
        assertThat(Names.queuePath("locks", name)).startsWith("/v1/locks/");
        assertThat(Names.counterPath(name + "/watch")).startsWith("/v1/counters/");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a;b", "a[1]|{x}", "a b%", "gr\u00fcn", "a/\u2028", "a/../b", "/a", "a/", "a\\b", "a\n"})
    void anyOtherNameIsSentAsBase64(String name) {
        assertThat(Names.counterPath(name)).isEqualTo("/v1/counters64/" + Request.base64(name));
        assertThat(Names.queuePath("locks", name)).isEqualTo("/v1/locks64/" + Request.base64(name));
    }

    @Test
    void aLockIsNotTakenForTheStreamOfAnother() {
        assertThat(Names.queuePath("locks", "a/watch")).startsWith("/v1/locks64/");
    }

    @Test
    void bothFormsAreObservedAsOneResource() {
        assertThat(Request.of("PUT", Names.queuePath("locks", "/a")).resource()).isEqualTo("locks");
    }
}
