package io.canvass.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;

/** Matches unless {@code canvass.enabled} is {@code false}. Every auto-configuration of the starter has this condition. */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Documented
@ConditionalOnProperty(name = "canvass.enabled", matchIfMissing = true)
public @interface ConditionalOnCanvassEnabled {}
