package io.canvass.spring.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.ReflectionUtils;

/** Resolves the placeholders in the annotations of a bean, and tests the results. It creates no bean. */
record Injections(ConfigurableListableBeanFactory factory, Imports imports) {
    /**
     * @param test gets the resolved text. It throws if that is invalid, and returns whether it was a complete test
     * @param mistake describes a text that the test rejects
     */
    record Point(String expression, Predicate<String> test, String mistake) {}

    /** The {@code @Value}s. */
    List<Point> values(String bean) {
        var resolver = ((DefaultListableBeanFactory) factory).getAutowireCandidateResolver();
        return new Beans(factory).injectionPoints(bean).stream()
                .flatMap(point -> Stream.ofNullable(resolver.getSuggestedValue(point)).map(expression ->
                        new Point(expression.toString(), text -> convert(bean, point, text), "does not fit its type")))
                .toList();
    }

    /** The code of a constructor or a method gets its parameters at startup, and may reject any. */
    private boolean convert(String bean, DependencyDescriptor point, String text) {
        Optional<Class<?>> loaded = TrialBinding.loaded(point.getResolvableType())
                .filter(type -> Trial.current().isPresent() || AutoCloseable.class.isAssignableFrom(type));
        boolean tested = loaded.map(type -> type == point.getDependencyType()
                && TrialBinding.parse(type, text).isPresent()).orElse(true);
        if (loaded.isEmpty()) {
            factory.resolveDependency(point, null);
        }
        return tested && point.getField() != null && Trial.current().isPresent()
                && new Beans(factory).onlyHolds(bean, point.getResolvableType());
    }

    List<Point> schedules(String bean) {
        List<Point> points = new ArrayList<>();
        ReflectionUtils.doWithMethods(new Beans(factory).type(bean), method -> AnnotatedElementUtils
                .getMergedRepeatableAnnotations(method, Scheduled.class, Schedules.class).forEach(schedule -> {
                    points.add(new Point(schedule.cron(), Injections::isCron, "is not a valid cron expression"));
                    points.add(new Point(schedule.zone() + schedule.fixedDelayString() + schedule.fixedRateString()
                            + schedule.initialDelayString(), text -> false, ""));
                }), method -> method.getAnnotations().length > 0);
        return points;
    }

    private static boolean isCron(String text) {
        if (!text.isEmpty() && !text.equals(Scheduled.CRON_DISABLED)) {
            var unused = CronExpression.parse(text);
        }
        return !text.isEmpty();
    }

    /** @param mistake empty if the value has passed */
    record Result(boolean complete, String mistake, Optional<RuntimeException> failure) {}

    Result test(Point point, Map<Location, Content> contents) {
        return imports.with(contents, () -> {
            String mistake = "is missing, or has a placeholder without a value";
            try {
                String text = String.valueOf(factory.resolveEmbeddedValue(point.expression()));
                mistake = point.mistake();
                // An expression can call any bean.
                boolean complete = !text.contains("#{") && point.test().test(text) && !text.contains("${");
                return new Result(complete, "", Optional.empty());
            } catch (RuntimeException e) {
                return new Result(false, mistake, Optional.of(e));
            }
        });
    }
}
