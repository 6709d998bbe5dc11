package io.canvass.spring.config;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.env.EnvironmentPostProcessor;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.io.support.SpringFactoriesLoader;

import static org.assertj.core.api.Assertions.assertThat;

class Boot3ImportPostProcessorTest {
    /** Later post-processors, such as Spring Cloud's for {@code {cipher}} values, then see the values. */
    @Test
    void thePostProcessorsOfSpringBoot3ReadTheImports(@TempDir Path copies) throws Exception {
        Files.writeString(copies.resolve("app%2F.properties"), "app/color=green");
        StandardEnvironment environment = new StandardEnvironment();
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            TestPropertyValues.of("spring.config.import=canvass:app/", "canvass.config.fallback-dir=" + copies,
                    "canvass.nodes=http://127.0.0.1:" + silent.getLocalPort(), "canvass.timeout=1ms")
                    .applyTo(environment);
            ConfigDataEnvironmentPostProcessor.applyTo(environment);

            SpringFactoriesLoader.forDefaultResourceLocation().load(EnvironmentPostProcessor.class)
                    .forEach(processor -> processor.postProcessEnvironment(environment, new SpringApplication()));
        }

        assertThat(environment.getPropertySources().stream().filter(EnumerablePropertySource.class::isInstance))
                .anyMatch(source -> "green".equals(source.getProperty("color")));
    }
}
