package io.canvass.spring.config;

import java.lang.reflect.Method;
import java.util.Map;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyCaching;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.ReflectionUtils;

/** Makes the binder of properties beans forget which names existed at its previous use. It would miss new keys otherwise. */
final class FreshNames extends AbstractBindHandler {
    FreshNames(BindHandler parent) {
        super(parent);
    }

    @Override
    public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
        if (context.getDepth() == 0) {
            // Concurrent bindings can leave this cache enabled permanently.
            ConfigurationPropertyCaching.get(context.getSources()).clear();
            // The binder never again binds a class without a default constructor once it has seen no keys for it. That cache has no API.
            Method cache = ReflectionUtils.findMethod(context.getClass(), "getCache");
            if (cache != null && cache.trySetAccessible() && ReflectionUtils.invokeMethod(cache, context) instanceof Map<?, ?> entries) {
                entries.keySet().removeIf(key -> key instanceof String text && text.contains("HAS_KNOWN_BINDABLE_PROPERTIES"));
            }
        }
        return super.onStart(name, target, context);
    }
}
