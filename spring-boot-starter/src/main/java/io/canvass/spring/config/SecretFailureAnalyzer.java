package io.canvass.spring.config;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Optional;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.TypeMismatchException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.core.Ordered;
import org.springframework.core.convert.ConversionException;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/** Takes the place of Spring Boot's report of a failed start, if that report would print a decrypted value. */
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
        if (!(environment instanceof ConfigurableEnvironment known)) {
            return null;
        }
        return known.getPropertySources().stream().filter(CanvassPropertySource.class::isInstance).findFirst()
                .flatMap(source -> report(((CanvassPropertySource) source).secrets(), failure)).orElse(null);
    }

    private static Optional<FailureAnalysis> report(Secrets secrets, Throwable failure) {
        if (Messages.causes(failure).anyMatch(SecretFailureAnalyzer::isOfConversion) && secrets.areQuotedBy(failure)) {
            return Optional.of(analysis(secrets.describe(failure), "Correct the value."));
        }
        // Any other failure may have nothing to do with the secret, so its report keeps all else.
        if (Messages.causes(failure).map(Throwable::toString).allMatch(text -> secrets.mask(text).equals(text))) {
            return Optional.empty();
        }
        StringWriter trace = new StringWriter();
        failure.printStackTrace(new PrintWriter(trace));
        return Optional.of(analysis(secrets.mask(trace.toString()),
                "Correct the cause above. " + Secrets.MASK + " stands for an encrypted value."));
    }

    private static boolean isOfConversion(Throwable cause) {
        return cause instanceof BindException || cause instanceof TypeMismatchException
                || cause instanceof ConversionException;
    }

    /** The real cause is left out, because Spring Boot logs it at the level DEBUG. */
    private static FailureAnalysis analysis(String description, String action) {
        return new FailureAnalysis(description, action, new IllegalStateException(description));
    }
}
