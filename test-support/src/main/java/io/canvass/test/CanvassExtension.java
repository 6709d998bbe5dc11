package io.canvass.test;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;
import io.canvass.client.Entry;
import io.canvass.client.Transaction;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.junit.platform.commons.support.AnnotationSupport;

/** Implements {@link CanvassTest}. */
final class CanvassExtension implements ParameterResolver, ExecutionCondition, TestInstancePreConstructCallback {
    /** JUnit calls this before any {@code beforeAll}, in which another extension may start the application. */
    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        prepare(context);
        return ConditionEvaluationResult.enabled("Canvass is running");
    }

    /** With one test instance per class, JUnit creates the instance before it calls {@code beforeAll}. */
    @Override
    public void preConstructTestInstance(TestInstanceFactoryContext factory, ExtensionContext context) {
        prepare(context);
    }

    private static void prepare(ExtensionContext context) {
        System.setProperty("canvass.nodes", CanvassServer.shared().url());
        // The store also has the entries of the outer contexts, so each class pushes once.
        ExtensionContext.Store pushed = context.getStore(ExtensionContext.Namespace.create(CanvassExtension.class));
        context.getTestClass().filter(type -> pushed.get(type) == null).ifPresent(type -> {
            pushed.put(type, true);
            AnnotationSupport.findAnnotation(type, CanvassTest.class).stream().flatMap(test -> Stream.of(test.push()))
                    .forEach(CanvassExtension::push);
        });
    }

    private static void push(String pair) {
        String[] parts = pair.split("=", 2);
        if (parts.length < 2 || parts[0].isEmpty() || parts[1].isEmpty()) {
            throw new IllegalArgumentException("@CanvassTest has push = \"" + pair
                    + "\". Give a folder and a prefix, as in src/test/config=app/config/");
        }
        Path folder = Path.of(parts[0]);
        if (!Files.isDirectory(folder)) {
            throw new IllegalArgumentException("@CanvassTest cannot push " + folder.toAbsolutePath()
                    + ", because it is not a folder");
        }
        String prefix = parts[1].endsWith("/") ? parts[1] : parts[1] + "/";
        CanvassClient client = CanvassServer.shared().client();
        Set<String> others = client.list(prefix).map(Entry::key).collect(Collectors.toCollection(HashSet::new));
        // One transaction, because the application of an earlier class may still follow the prefix.
        Transaction push = client.transaction();
        try (Stream<Path> entries = Files.walk(folder, FileVisitOption.FOLLOW_LINKS)) {
            for (Path file : entries.filter(Files::isRegularFile).toList()) {
                String name = folder.relativize(file).toString().replace(File.separatorChar, '/');
                if (!("/" + name).contains("/.")) {
                    push.put(prefix + name, Files.readAllBytes(file));
                    others.remove(prefix + name);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("@CanvassTest cannot read " + folder, e);
        }
        others.forEach(push::delete);
        push.commit();
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == CanvassServer.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return CanvassServer.shared();
    }
}
