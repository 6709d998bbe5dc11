package io.canvass.test;

import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;

/** Implements {@link CanvassTest}. */
final class CanvassExtension implements ParameterResolver, ExecutionCondition, TestInstancePreConstructCallback {
    /** JUnit calls this before any {@code beforeAll}, in which another extension may start the application. */
    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        publishUrl();
        return ConditionEvaluationResult.enabled("Canvass is running");
    }

    /** With one test instance per class, JUnit creates the instance before it calls {@code beforeAll}. */
    @Override
    public void preConstructTestInstance(TestInstanceFactoryContext factory, ExtensionContext context) {
        publishUrl();
    }

    private static void publishUrl() {
        System.setProperty("canvass.nodes", CanvassServer.shared().url());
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
