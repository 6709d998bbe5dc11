package io.canvass.spring.config;

import java.beans.PropertyDescriptor;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;

import org.springframework.beans.BeanUtils;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.util.ReflectionUtils;

/** Updates a mutable properties bean. Binding the bean again in place would keep deleted values and apply invalid values. */
final class BeanUpdate {
    private BeanUpdate() {}

    /** Copies the properties that differ between {@code before} and {@code after} to the target. */
    static void copyChanges(Object before, Object after, Object target) {
        BeanWrapper old = new BeanWrapperImpl(before);
        BeanWrapper next = new BeanWrapperImpl(after);
        BeanWrapper bean = new BeanWrapperImpl(target);
        for (PropertyDescriptor property : next.getPropertyDescriptors()) {
            String name = property.getName();
            boolean writable = property.getWriteMethod() != null;
            // A getter without a setter or a field computes its value.
            if (property.getReadMethod() == null || (!writable && ReflectionUtils.findField(after.getClass(), name) == null)) {
                continue;
            }
            Object oldValue = old.getPropertyValue(name);
            Object value = next.getPropertyValue(name);
            if (Objects.deepEquals(oldValue, value)) {
                continue;
            }
            Object current = bean.getPropertyValue(name);
            if (writable) {
                bean.setPropertyValue(name, value);
            } else if (oldValue != null && value != null && current != null) {
                copyInto(oldValue, value, current);
            }
        }
    }

    @SuppressWarnings("unchecked")
    private static void copyInto(Object before, Object after, Object target) {
        if (after instanceof Map<?, ?> map) {
            ((Map<Object, Object>) target).putAll(map);
            ((Map<Object, Object>) target).keySet().retainAll(map.keySet());
        } else if (after instanceof Collection<?> elements) {
            ((Collection<Object>) target).clear();
            ((Collection<Object>) target).addAll(elements);
        } else if (!after.getClass().getName().startsWith("java.") && !BeanUtils.isSimpleProperty(after.getClass())) {
            copyChanges(before, after, target);
        }
    }
}
