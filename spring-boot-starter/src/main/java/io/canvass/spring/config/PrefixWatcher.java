package io.canvass.spring.config;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.Change;
import io.canvass.client.Entry;
import io.canvass.client.Watch;
import io.canvass.client.WatchListener;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;

/** Follows one imported prefix until its thread is interrupted. */
final class PrefixWatcher implements Runnable {
    private static final Log LOG = LogFactory.getLog(PrefixWatcher.class);
    private static final long RETRY_MILLIS = 2000;

    private final CanvassClient client;
    private final LiveProperties properties;
    private final ApplicationContext context;
    private final String prefix;
    private final Fallback fallback;
    // Guarded by this.
    private CanvassPropertySource applied;

    PrefixWatcher(CanvassClient client, LiveProperties properties, ApplicationContext context, CanvassPropertySource source) {
        this.client = client;
        this.properties = properties;
        this.context = context;
        this.prefix = source.prefix();
        this.fallback = new Fallback(Binder.get(context.getEnvironment()), prefix);
        this.applied = source;
    }

    @Override
    public void run() {
        try {
            while (true) {
                CanvassException reason = follow();
                Thread.sleep(RETRY_MILLIS);
                LOG.warn("Cannot watch canvass:" + prefix + " for changes, trying again. " + reason.getMessage());
            }
        } catch (InterruptedException e) {
            // The application is stopping.
        }
    }

    private CanvassException follow() throws InterruptedException {
        Keys keys = new Keys();
        Watch watch;
        try {
            watch = client.watchWithInitial(prefix, keys);
        } catch (CanvassException e) {
            return e;
        }
        try (watch) {
            return keys.end.take();
        }
    }

    private synchronized void apply(long revision, Map<String, String> keys) {
        CanvassPropertySource next = new CanvassPropertySource(prefix, keys);
        Set<String> changed;
        try {
            changed = properties.replace(applied, next);
        } catch (RuntimeException e) {
            LOG.error("Revision " + revision + " of canvass:" + prefix + " is not valid. Keeping the last valid configuration", e);
            return;
        }
        applied = next;
        try {
            fallback.write(keys);
        } catch (IOException e) {
            LOG.warn("Could not save a fallback copy of the configuration canvass:" + prefix + " in the directory set by "
                    + Fallback.SETTING + ": " + e);
        }
        try {
            if (!changed.isEmpty()) {
                context.publishEvent(new ConfigChangedEvent(prefix, revision, changed));
            }
        } catch (RuntimeException e) {
            LOG.error("A ConfigChangedEvent listener failed while handling revision " + revision + " of canvass:" + prefix, e);
        }
    }

    /** Tracks the keys that one watch reports, including invalid values. */
    private final class Keys implements WatchListener {
        private final Map<String, String> values = new HashMap<>();
        private final BlockingQueue<CanvassException> end = new LinkedBlockingQueue<>();

        @Override
        public void initial(List<Entry> entries, long revision) {
            values.clear();
            entries.forEach(entry -> values.put(entry.key(), entry.text()));
            apply(revision, values);
        }

        @Override
        public void changed(long revision, List<Change> changes) {
            for (Change change : changes) {
                change.value().ifPresentOrElse(entry -> values.put(change.key(), entry.text()), () -> values.remove(change.key()));
            }
            apply(revision, values);
        }

        @Override
        public void ended(CanvassException reason) {
            end.add(reason);
        }
    }
}
