package io.canvass.kv.node.service.locks;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import io.canvass.kv.node.security.DeniedException;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.node.service.GuardedQueries;
import io.canvass.kv.node.service.Pending;
import io.canvass.kv.node.service.Renewals;
import io.canvass.kv.store.KvQueries.LockQueue;
import io.canvass.kv.store.model.BusyStoreException;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.LockSpace;
import io.canvass.proto.kv.v1.Ticket;
import io.canvass.raft.core.Bytes;

/** Renews the leases of one client, and reports whether their tickets are holding, waiting or gone. Thread-safe. */
public final class Heartbeat {
    private final Renewals renewals;
    private final GuardedQueries queries;
    private final Security security;

    /** A ticket in the queue of a lock or election. */
    public record Place(LockSpace space, Bytes name, long token) {}

    /** @param key the lease is renewed only while the caller may write this key */
    public record Item(long lease, Optional<Place> place, Optional<Bytes> key) {}

    public enum Standing {
        HOLDING,
        WAITING,
        GONE
    }

    /**
     * @param ttlMillis 0 if the caller has no such lease
     * @param standing empty without a place, or if this node cannot tell now
     */
    public record Answer(long ttlMillis, Optional<Standing> standing) {}

    public Heartbeat(Renewals renewals, GuardedQueries queries, Security security) {
        this.renewals = renewals;
        this.queries = queries;
        this.security = security;
    }

    /**
     * Starts the renewals without blocking. Getting the answer for a place reads the store. A place or key whose
     * right the caller has lost is not renewed, and its answer is the denial.
     *
     * @param thread see {@link Renewals#renew}
     */
    public List<Pending<Answer>> begin(List<Item> items, Renewals.Pace pace, Executor thread) {
        List<Optional<DeniedException>> denials = items.stream().map(this::denial).toList();
        List<Long> allowed = new ArrayList<>();
        for (int i = 0; i < items.size(); i++) {
            if (denials.get(i).isEmpty()) {
                allowed.add(items.get(i).lease());
            }
        }
        Iterator<Pending<Renewals.Renewed>> renewed = renewals.begin(allowed, pace, thread).iterator();
        List<Pending<Answer>> answers = new ArrayList<>();
        for (int i = 0; i < items.size(); i++) {
            Optional<DeniedException> denial = denials.get(i);
            answers.add(denial.isPresent() ? denied(denial.get()) : answer(items.get(i), renewed.next()));
        }
        return answers;
    }

    private Optional<DeniedException> denial(Item item) {
        try {
            item.place().ifPresent(place -> security.requireCurrent(RequiredPermission.on(Right.LOCK, place.name())));
            item.key().ifPresent(key -> security.requireCurrent(RequiredPermission.on(Right.WRITE, key)));
            return Optional.empty();
        } catch (DeniedException e) {
            return Optional.of(e);
        }
    }

    private static Pending<Answer> denied(DeniedException denial) {
        return new Pending<>(CompletableFuture.completedFuture(true), () -> {
            throw denial;
        });
    }

    private Pending<Answer> answer(Item item, Pending<Renewals.Renewed> renewal) {
        return new Pending<>(renewal.done(), () -> {
            long ttlMillis = renewal.get().ttlMillis();
            Optional<Place> place = item.place().filter(_ -> ttlMillis != 0);
            return new Answer(ttlMillis, place.flatMap(one -> standing(one, item.lease())));
        });
    }

    /**
     * A queue is ordered by token, so the holder's token shows whether a ticket's turn has come or passed. The store is
     * current unless the renewal needed the log. Even then, the answer is right for a ticket that ends only with its
     * lease.
     */
    private Optional<Standing> standing(Place place, long lease) {
        LockQueue queue;
        try {
            queue = queries.lock(place.space(), place.name(), 1);
        } catch (BusyStoreException _) {
            return Optional.empty();
        }
        if (queue.revision() < place.token()) {
            return Optional.empty();
        }
        Optional<Ticket> holder = queue.holder().filter(ticket -> ticket.getToken() <= place.token());
        if (holder.isEmpty()) {
            return Optional.of(Standing.GONE);
        }
        if (holder.get().getToken() < place.token()) {
            return Optional.of(Standing.WAITING);
        }
        return Optional.of(holder.get().getLease() == lease ? Standing.HOLDING : Standing.GONE);
    }
}
