package io.canvass.spring.config;

import java.io.File;
import java.net.InetAddress;
import java.net.URL;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.ResolvableType;
import org.springframework.core.io.InputStreamSource;

/**
 * Binds one properties bean to a proposal, and tells the {@link Coverage}. A changed value that names something to
 * load is withheld from the bean.
 */
final class TrialBinding extends AbstractBindHandler {
    private static final List<Class<?>> LOADED = List.of(Class.class, InputStreamSource.class, File.class, Path.class,
            URL.class, InetAddress.class, AutoCloseable.class);

    private final Coverage coverage;
    private final Set<String> withheld = new HashSet<>();
    private String withheldName = "";

    /** A failure that a withheld value may have caused. */
    static final class Undecided extends Exception {
        private static final long serialVersionUID = 1L;
    }

    TrialBinding(BindHandler parent, Coverage coverage) {
        super(parent);
        this.coverage = coverage;
    }

    /**
     * The type or its element type, if converting a value to it, or validating the result, may load something such as a
     * class or a file.
     */
    static Optional<Class<?>> loaded(ResolvableType type) {
        return LOADED.stream().anyMatch(kind -> kind.isAssignableFrom(type.toClass())) ? Optional.of(type.toClass())
                : Stream.of(type.getComponentType(), type.asCollection().getGeneric(0), type.asMap().getGeneric(0),
                                type.asMap().getGeneric(1), type.as(Optional.class).getGeneric(0))
                        .filter(element -> element.resolve() != null && !element.equals(type))
                        .flatMap(element -> loaded(element).stream()).findFirst();
    }

    @Override
    @SuppressWarnings("unchecked")
    public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
        Bindable<T> result = super.onStart(name, target, context);
        if (result == null || context.getDepth() == 0 || !coverage.changes(name.toString())) {
            return result;
        }
        coverage.bound(name.toString());
        ResolvableType type = target.getType();
        if (loaded(type).isEmpty()) {
            return result;
        }
        withheldName = name.toString();
        withheld.add(Name.of(withheldName).letters());
        coverage.leaveOut(withheldName);
        // The value is bound as text, because a strict class would refuse a property that was skipped.
        return (Bindable<T>) (type.isArray() || Collection.class.isAssignableFrom(type.toClass())
                ? Bindable.listOf(String.class) : Map.class.isAssignableFrom(type.toClass())
                ? Bindable.mapOf(String.class, Object.class) : Bindable.of(Object.class));
    }

    @Override
    public @Nullable Object onSuccess(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
        Object value = super.onSuccess(name, target, context, result);
        return name.toString().equals(withheldName) ? null : value;
    }

    @Override
    public void onFinish(ConfigurationPropertyName name, Bindable<?> target, BindContext context,
            @Nullable Object result) throws Exception {
        super.onFinish(name, target, context, result);
        if (context.getDepth() == 0) {
            coverage.completed(name.toString(), target.getType().toClass());
        }
    }

    /** Goes on after a failure that proves nothing, so that it hides no wrong type in another property. */
    @Override
    public @Nullable Object onFailure(ConfigurationPropertyName name, Bindable<?> target, BindContext context,
            Exception error) throws Exception {
        boolean certain = Failures.isOfType(error) || withheld.isEmpty() || Failures.fields(error)
                .anyMatch(field -> coverage.changes(field) && withheld.stream().noneMatch(Name.of(field)::isUnder));
        if (certain) {
            return super.onFailure(name, target, context, error);
        }
        coverage.leaveOut(name.toString());
        if (context.getDepth() == 0) {
            throw new Undecided();
        }
        return null;
    }
}
