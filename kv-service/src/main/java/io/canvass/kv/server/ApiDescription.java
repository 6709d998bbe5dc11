package io.canvass.kv.server;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

import io.swagger.v3.core.util.Yaml31;
import io.swagger.v3.oas.models.OpenAPI;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/**
 * Loads {@code openapi.yaml}, which springdoc serves at {@code /v3/api-docs}. The file is handwritten, because handlers parse
 * raw requests and their signatures reveal nothing. Tests compare it with the real endpoints.
 */
@Configuration(proxyBeanMethods = false)
class ApiDescription {
    static final String FILE = "/openapi.yaml";

    @Bean
    @Lazy
    OpenAPI openApi() {
        return read();
    }

    /** Without this, springdoc's eager beans would parse the file at every start. */
    @Bean
    static BeanFactoryPostProcessor lazySpringdoc() {
        return beans -> Arrays.stream(beans.getBeanDefinitionNames())
                .map(beans::getBeanDefinition)
                .filter(bean -> String.valueOf(bean.getFactoryBeanName()).startsWith("org.springdoc."))
                .forEach(bean -> bean.setLazyInit(true));
    }

    static OpenAPI read() {
        try (InputStream file = ApiDescription.class.getResourceAsStream(FILE)) {
            if (file == null) {
                throw new IllegalStateException(FILE + " is missing in this build");
            }
            return Yaml31.mapper().readValue(file, OpenAPI.class);
        } catch (IOException e) {
            throw new IllegalStateException(FILE + " cannot be read", e);
        }
    }
}
