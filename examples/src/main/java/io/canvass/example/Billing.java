package io.canvass.example;

import java.util.Optional;

import io.canvass.client.CanvassClient;
import io.canvass.client.Condition;
import io.canvass.client.Entry;
import io.canvass.client.WriteOption;
import io.canvass.spring.lock.CanvassLockRegistry;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** A job guarded by a lock: one instance at a time turns orders into invoices. */
@Component
class Billing {
    private static final String FENCE = "billing/token";

    private final CanvassClient client;
    private final CanvassLockRegistry locks;

    Billing(CanvassClient client, CanvassLockRegistry locks) {
        this.client = client;
        this.locks = locks;
    }

    @Scheduled(fixedDelay = 1000)
    void run() throws InterruptedException {
        locks.executeLocked("billing", () -> bill(locks.obtain("billing").held().token()));
    }

    /** A paused instance can lose the lock at any line. Its writes fail once a later holder has stored its token. */
    private void bill(long token) {
        Optional<Entry> last = client.get(FENCE);
        if (last.isPresent() && Long.parseLong(last.get().text()) > token) {
            return;
        }
        long fence = client.put(FENCE, Long.toString(token), WriteOption.ifRevision(last.map(Entry::revision).orElse(0L))).revision();
        client.list("orders/").forEach(order -> client.transaction()
                .when(Condition.revision(FENCE, fence))
                .put(order.key().replace("orders/", "invoices/"), order.value())
                .delete(order.key())
                .commit());
    }
}
