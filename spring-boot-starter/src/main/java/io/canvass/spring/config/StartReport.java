package io.canvass.spring.config;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

import io.canvass.client.CanvassClient;
import io.canvass.client.InternalCalls;
import io.canvass.client.WriteOption;
import io.canvass.spring.CanvassProperties;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.event.ApplicationContextInitializedEvent;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationListener;
import org.springframework.util.function.SingletonSupplier;

/**
 * Tells a push that this instance has read the store and is starting, until each {@link Reporter} has replaced its key.
 * The start does not wait for the writes, and the reporters name any problem. Each application has its own.
 */
final class StartReport implements ApplicationListener<SpringApplicationEvent> {
    private static final String BEAN = "canvassStartReport";

    private final Supplier<String> instance =
            SingletonSupplier.of(() -> InternalCalls.hostName() + "-" + UUID.randomUUID().toString().substring(0, 8))::obtain;
    private final Set<String> folders = ConcurrentHashMap.newKeySet();
    private volatile Optional<CanvassClient> client = Optional.empty();
    private volatile boolean hasReporters;
    private volatile boolean failed;

    static StartReport forReporters(ConfigurableListableBeanFactory beans) {
        StartReport report = beans.getSingleton(BEAN) instanceof StartReport found ? found : new StartReport();
        report.hasReporters = true;
        return report;
    }

    /** A node lets each principal write only below its own ID. */
    String key(String folder, String application, Optional<String> principal) {
        return Reporter.reserved(folder) + "instances/" + Reporter.escape(principal.orElse("-")) + "/" + application
                + "@" + instance.get();
    }

    @Override
    public void onApplicationEvent(SpringApplicationEvent event) {
        if (event instanceof ApplicationEnvironmentPreparedEvent prepared) {
            ImportListener.of(event.getSpringApplication()).flatMap(ImportListener::imports)
                    .ifPresent(imports -> write(imports, Binder.get(prepared.getEnvironment())));
        } else if (event instanceof ApplicationContextInitializedEvent initialized && client.isPresent()) {
            initialized.getApplicationContext().getBeanFactory().registerSingleton(BEAN, this);
        } else if (event instanceof ApplicationFailedEvent
                || (event instanceof ApplicationStartedEvent && !hasReporters)) {
            failed = event instanceof ApplicationFailedEvent;
            List.copyOf(folders).forEach(this::end);
        }
    }

    /** A runner can still fail the start after the reporters have begun. */
    boolean hasFailed() {
        return failed;
    }

    private void write(Imports imports, Binder binder) {
        List<String> wanted = Reporter.folders(imports, binder);
        if (wanted.isEmpty() || imports.provenance().nodes().isEmpty()) {
            return;
        }
        String application = String.join(",", Import.applicationNames(binder));
        CanvassClient own = binder.bindOrCreate("canvass", CanvassProperties.class).clientBuilder(binder).build();
        folders.addAll(wanted);
        client = Optional.of(own);
        var unused = own.async().lease(Reporter.TTL).thenAcceptBoth(own.async().admin().principalId(),
                (lease, principal) -> folders.forEach(folder -> {
                    String key = key(folder, application, principal);
                    var unusedWrite = own.async()
                            .put(key, Reporter.starting(imports, application, folder, ""), WriteOption.lease(lease))
                            .whenComplete((done, failure) -> Reporter.noteRefusal(own, key, failure));
                }));
    }

    /** After the last folder, this revokes the lease, and so deletes the keys that have not been replaced. */
    void end(String folder) {
        if (folders.remove(folder) && folders.isEmpty()) {
            client.ifPresent(CanvassClient::close);
        }
    }
}
