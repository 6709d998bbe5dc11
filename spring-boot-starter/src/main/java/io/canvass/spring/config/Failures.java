package io.canvass.spring.config;

import java.lang.reflect.InvocationTargetException;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.canvass.client.DeniedException;
import org.springframework.beans.TypeMismatchException;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.core.convert.ConversionException;
import org.springframework.validation.FieldError;

/** Describes why a proposal failed, without a value or a message of the application. */
final class Failures {
    private Failures() {}

    /** @param changedUnder names the changed properties under a name */
    static String describe(Throwable failure, UnaryOperator<String> changedUnder) {
        return causes(failure, UnboundConfigurationPropertiesException.class)
                .flatMap(unbound -> unbound.getUnboundProperties().stream())
                .map(property -> property.getName() + " is not a property that the application knows").findFirst()
                .orElseGet(() -> fields(failure).sorted().findFirst()
                        .or(() -> causes(failure, BindException.class).findFirst().map(Failures::property))
                        .map(changedUnder)
                        .or(() -> causes(failure, BeanCreationException.class).findFirst()
                                .map(bean -> "A value of " + bean.getBeanName()))
                        .orElse(failure instanceof DeniedException ? "An import that the token may not read"
                                : "A value")
                        + (isOfType(failure) ? " does not fit its type" : " is rejected by the application"));
    }

    static boolean isOfType(Throwable failure) {
        return Messages.causes(failure)
                .anyMatch(cause -> cause instanceof ConversionException || cause instanceof TypeMismatchException);
    }

    /** The properties that a validator has rejected. */
    static Stream<String> fields(Throwable failure) {
        return causes(failure, BindValidationException.class).map(BindValidationException::getValidationErrors)
                .flatMap(errors -> errors.getAllErrors().stream().filter(FieldError.class::isInstance)
                        .map(error -> errors.getName() + "." + ((FieldError) error).getField()));
    }

    /** If a setter throws, Spring Boot names the whole class. The property that it has read last is the setter's. */
    private static String property(BindException failure) {
        return Optional.ofNullable(failure.getProperty()).map(ConfigurationProperty::getName)
                .filter(name -> failure.getName().isAncestorOf(name)
                        && causes(failure, InvocationTargetException.class).findAny().isPresent())
                .orElse(failure.getName()).toString();
    }

    private static <T> Stream<T> causes(Throwable failure, Class<T> type) {
        return Messages.causes(failure).filter(type::isInstance).map(type::cast);
    }
}
