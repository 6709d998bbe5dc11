package io.canvass.kv.launch;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class LauncherTest {
    @Test
    void anOldJavaIsNamedWithTheOneThatIsNeeded() {
        assertThat(Launcher.tooOld(17, "/usr/lib/jvm/17"))
                .contains("needs Java 25 or newer", "this is Java 17 (/usr/lib/jvm/17)", "Nothing was started");
        assertThat(Runtime.version().feature()).as("the Java of the build").isGreaterThanOrEqualTo(Launcher.OLDEST_JAVA);
    }
}
