package io.canvass.spring;

import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.canvass.client.CanvassException;
import io.canvass.client.DeniedException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.util.Assert;

/** Reports a startup failure of the client or the starter as a message that names the settings, in place of a stack trace. */
final class CanvassFailureAnalyzer implements FailureAnalyzer {
    private static final int MAX_CAUSES = 100;
    private static final Pattern SETTING = Pattern.compile("(?<![\\w./-])(spring\\.config\\.import|canvass\\."
            + "(nodes|token-file|token|timeout|ssl-bundle|enabled|"
            + "(config|discovery|health|leader|lock|shedlock)\\.[a-z.-]*[a-z]))");

    @Override
    public @Nullable FailureAnalysis analyze(Throwable failure) {
        List<Throwable> causes = Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES).toList();
        // Spring Boot's own analysis of a binding shows the value and its origin.
        if (causes.stream().anyMatch(BindException.class::isInstance)) {
            return null;
        }
        for (Throwable cause : causes) {
            // Spring Cloud's decryptor fails before the starter judges the value, and names no remedy.
            if (String.valueOf(cause.getMessage()).startsWith("Cannot decrypt: key=")) {
                return new FailureAnalysis(cause.getMessage(), "Set encrypt.key or encrypt.key-store.* to the key of"
                        + " this {cipher} value, or encrypt the secret again.", cause);
            }
            List<String> settings = isFromCanvass(cause) ? settings(cause) : List.of();
            if (!settings.isEmpty()) {
                return new FailureAnalysis(cause.getMessage(), "Check " + String.join(", ", settings) + ".", cause);
            }
        }
        return null;
    }

    private static boolean isFromCanvass(Throwable failure) {
        return failure instanceof CanvassException || Stream.of(failure.getStackTrace())
                .map(StackTraceElement::getClassName)
                .dropWhile(Assert.class.getName()::equals)
                .limit(1)
                .anyMatch(thrower -> thrower.startsWith("io.canvass."));
    }

    private static List<String> settings(Throwable failure) {
        Stream<String> named = SETTING.matcher(String.valueOf(failure.getMessage())).results().map(MatchResult::group);
        return Stream.concat(named, failure instanceof DeniedException ? Stream.of("canvass.token") : Stream.empty()).distinct().toList();
    }
}
