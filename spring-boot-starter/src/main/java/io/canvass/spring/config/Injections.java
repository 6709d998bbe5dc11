package io.canvass.spring.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;

/** Resolves and converts the {@code @Value}s of a bean. It creates no bean. */
record Injections(ConfigurableListableBeanFactory factory, Imports imports) {
    record Point(String expression, DependencyDescriptor target) {}

    List<Point> values(String bean) {
        var resolver = ((DefaultListableBeanFactory) factory).getAutowireCandidateResolver();
        return new Beans(factory).injectionPoints(bean).stream()
                .flatMap(target -> Stream.ofNullable(resolver.getSuggestedValue(target))
                        .map(expression -> new Point(expression.toString(), target)))
                .toList();
    }

    Optional<RuntimeException> failure(Point point, Map<Location, Content> contents) {
        boolean withheld = TrialBinding.loaded(point.target().getResolvableType())
                .filter(type -> Trial.current().isPresent() || AutoCloseable.class.isAssignableFrom(type)).isPresent();
        return imports.with(contents, () -> {
            try {
                // An expression can call any bean.
                if (!String.valueOf(factory.resolveEmbeddedValue(point.expression())).contains("#{") && !withheld) {
                    factory.resolveDependency(point.target(), null);
                }
                return Optional.empty();
            } catch (RuntimeException e) {
                return Optional.of(e);
            }
        });
    }
}
