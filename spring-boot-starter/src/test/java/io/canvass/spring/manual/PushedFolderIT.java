package io.canvass.spring.manual;

import java.util.List;

import io.canvass.client.CanvassClient;
import io.canvass.client.Entry;
import io.canvass.test.CanvassServer;
import io.canvass.test.CanvassTest;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

import static org.assertj.core.api.Assertions.assertThat;

/** JUnit runs the tests of a class before its nested classes. */
@CanvassTest(push = "src/test/config=pushed")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PushedFolderIT {
    private final CanvassClient client;
    private final List<String> atConstruction;

    PushedFolderIT(CanvassServer server) {
        client = server.client();
        atConstruction = keys();
        client.put("pushed/other", "");
    }

    private List<String> keys() {
        return client.list("pushed/").map(Entry::key).toList();
    }

    @Test
    void aClassPushesItsVisibleFilesOnceBeforeItsInstanceExists() {
        assertThat(atConstruction).containsExactly("pushed/application.yaml");
        assertThat(keys()).containsExactly("pushed/application.yaml", "pushed/other");
    }

    @Nested
    @CanvassTest(push = "src/test/config=pushed/")
    class Later {
        @Test
        void theNextPushDeletesTheOtherKeys() {
            assertThat(keys()).containsExactly("pushed/application.yaml");
        }
    }
}
