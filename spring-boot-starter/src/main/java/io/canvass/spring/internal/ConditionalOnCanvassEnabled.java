package io.canvass.spring.internal;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import org.springframework.context.annotation.Conditional;

/** Matches unless {@code canvass.enabled} is {@code false}. Every auto-configuration that uses the store has this condition. */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Conditional(EnabledCondition.class)
public @interface ConditionalOnCanvassEnabled {}
