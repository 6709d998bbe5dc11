package io.canvass.test;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs a test class with the {@linkplain CanvassServer#shared shared node}. Its URL is in the system property {@code canvass.nodes}, where
 * the Spring Boot starter finds it. Test methods and constructors may take a parameter of type {@link CanvassServer}.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@ExtendWith(CanvassExtension.class)
public @interface CanvassTest {
    /**
     * Folders to store before the class and its application start, each as {@code FOLDER=PREFIX}, such as {@code
     * src/test/config=app/config/}. The folder is relative to the working directory. Its files replace all keys under
     * the prefix, and names that begin with a dot are skipped.
     */
    String[] push() default {};
}
