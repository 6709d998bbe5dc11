package io.canvass.spring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Gradle reads a file of its own in place of the POM. {@link ResolvedVersionsIT} runs both tools. */
class DependenciesTest {
    @Test
    void gradleGetsTheLibrariesOfThePom() throws IOException {
        String pom = Files.readString(Path.of("pom.xml"));
        List<String> forGradle = Pattern.compile("\\{\"group\": \"(.*?)\", \"module\": \"(.*?)\"")
                .matcher(Files.readString(Path.of("src/main/gradle/module.json"))).results()
                .map(library -> library.group(1) + " " + library.group(2)).toList();

        assertThat(pom).contains("<!-- do_not_remove: published-with-gradle-metadata -->");
        assertThat(Pattern.compile("(?s)<dependency>(.*?)</dependency>").matcher(pom).results()
                .map(dependency -> dependency.group(1).replaceAll("(?s)<!--.*?-->|<version>.*?</version>", ""))
                .filter(text -> !text.matches("(?s).*(<optional>true|<scope>test|<scope>provided).*"))
                .map(text -> text.replaceAll("(\\s*<[^>]*>\\s*)+", " ").strip()))
                .isNotEmpty().containsExactlyElementsOf(forGradle);
    }
}
