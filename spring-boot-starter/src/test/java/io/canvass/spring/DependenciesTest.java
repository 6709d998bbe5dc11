package io.canvass.spring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Gradle gives an application the highest version that any of its libraries requires. */
class DependenciesTest {
    @Test
    void theStarterRequiresNothingThatIsNewerThanTheOldestSupportedBoot() throws IOException {
        String pom = Files.readString(Path.of("pom.xml")).replaceAll("(?s)<!--.*?-->", "");
        assertThat(Pattern.compile("(?s)<dependency>(.*?)</dependency>").matcher(pom).results()
                .map(dependency -> dependency.group(1))
                .filter(text -> !text.matches("(?s).*(<optional>true|<scope>test|<scope>provided).*"))
                .map(text -> text.replaceAll("(\\s*<[^>]*>\\s*)+", " ").strip()))
                .containsExactly("io.canvass canvass-client ${project.version}",
                        "org.springframework.boot spring-boot-starter 2.7.18",
                        "org.springframework.security spring-security-crypto 6.3.10");
    }
}
