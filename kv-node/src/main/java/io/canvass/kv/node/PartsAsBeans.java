package io.canvass.kv.node;

import java.lang.reflect.Field;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.aot.BeanRegistrationAotProcessor;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.util.ReflectionUtils;

import static java.util.Objects.requireNonNull;

/**
 * Makes each public field of a bean a bean too, so that components can have it injected. The whole closes its parts, so
 * Spring does not.
 *
 * @param name the bean's name
 * @param primary whether a part wins against other beans of its type
 */
public record PartsAsBeans(String name, Class<?> whole, boolean primary) implements BeanDefinitionRegistryPostProcessor {
    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
        BeanFactory beans = (BeanFactory) registry;
        for (Field field : whole.getFields()) {
            RootBeanDefinition part = new RootBeanDefinition(field.getType());
            part.setInstanceSupplier(() -> requireNonNull(ReflectionUtils.getField(field, beans.getBean(name))));
            // Spring's AOT processor cannot generate code for a supplier. This class registers the part there too.
            part.setAttribute(BeanRegistrationAotProcessor.IGNORE_REGISTRATION_ATTRIBUTE, true);
            part.setDependsOn(name);
            part.setDestroyMethodName("");
            part.setPrimary(primary);
            registry.registerBeanDefinition(name + "." + field.getName(), part);
        }
    }
}
