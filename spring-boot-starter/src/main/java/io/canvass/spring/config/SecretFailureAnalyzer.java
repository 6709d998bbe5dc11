package io.canvass.spring.config;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.TypeMismatchException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/** Takes the place of Spring Boot's report of an invalid value, if that report would print a decrypted one. */
final class SecretFailureAnalyzer implements FailureAnalyzer, Ordered {
    private final @Nullable Environment environment;

    SecretFailureAnalyzer(@Nullable Environment environment) {
        this.environment = environment;
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public @Nullable FailureAnalysis analyze(Throwable failure) {
        if (!(environment instanceof ConfigurableEnvironment known) || Messages.causes(failure)
                .noneMatch(cause -> cause instanceof BindException || cause instanceof TypeMismatchException)) {
            return null;
        }
        return known.getPropertySources().stream().filter(CanvassPropertySource.class::isInstance).findFirst()
                .map(source -> ((CanvassPropertySource) source).secrets())
                .filter(secrets -> secrets.areQuotedBy(failure)).map(secrets -> secrets.describe(failure))
                .map(text -> new FailureAnalysis(text, "Correct the value.", new IllegalStateException(text)))
                .orElse(null);
    }
}
