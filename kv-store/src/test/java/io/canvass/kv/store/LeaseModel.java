package io.canvass.kv.store;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.DueLease;
import io.canvass.proto.kv.v1.LeaseEnded;
import io.canvass.proto.kv.v1.LeaseExpire;
import io.canvass.proto.kv.v1.LeaseGrant;
import io.canvass.proto.kv.v1.LeaseInfo;
import io.canvass.proto.kv.v1.LeasesExpired;
import io.canvass.proto.kv.v1.LeasesRenewed;
import io.canvass.proto.kv.v1.LockAcquire;
import io.canvass.proto.kv.v1.LockQueued;
import io.canvass.proto.kv.v1.LockRelease;
import io.canvass.proto.kv.v1.LockReleased;
import io.canvass.proto.kv.v1.LockTaken;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Ticket;

/** The leases and locks of a {@link StoreModel}. Leases are kept in a map, and each lock's queue is a list. */
final class LeaseModel {
    private final StoreModel store;
    private final TreeMap<Long, LeaseInfo> leases = new TreeMap<>(Long::compareUnsigned);
    private final TreeMap<ByteString, List<Ticket>> locks = new TreeMap<>(StoreModel.ORDER);
    /** The requests that have claimed each token, oldest first. Claim 0 can never be withdrawn. */
    private final TreeMap<Long, Set<Long>> claims = new TreeMap<>();
    private long last;
    private String author = "";
    private Predicate<String> uses = _ -> true;

    LeaseModel(StoreModel store) {
        this.store = store;
    }

    void actFor(Command command, AuthModel auth) {
        String who = command.getAuthority().getPrincipal();
        author = who.isEmpty() ? "" : auth.leaseOwner(who);
        uses = owner -> who.isEmpty() || auth.isAdmin(who) || auth.usesLeaseOf(who, owner);
    }

    private boolean usable(long id) {
        return leases.containsKey(id) && uses.test(existing(id).getOwner());
    }

    /** The current leases, with their attachment counts. */
    List<LeaseInfo> all() {
        return leases.keySet().stream().map(this::info).toList();
    }

    List<Long> ids() {
        return List.copyOf(leases.keySet());
    }

    /** 0 for a lease that doesn't exist. */
    long renewals(long id) {
        return leases.getOrDefault(id, LeaseInfo.getDefaultInstance()).getRenewals();
    }

    List<Ticket> queue(ByteString name) {
        return locks.getOrDefault(name, List.of());
    }

    private LeaseInfo info(long id) {
        int attached = store.keysWithLease(id).size() + tickets(id).size();
        return existing(id).toBuilder().setAttached(attached).build();
    }

    private LeaseInfo existing(long id) {
        return Optional.ofNullable(leases.get(id)).orElseThrow();
    }

    private List<Ticket> tickets(long lease) {
        return locks.values().stream()
                .flatMap(List::stream)
                .filter(ticket -> ticket.getLease() == lease)
                .toList();
    }

    Optional<Refused.Reason> whyNot(Put put) {
        return put.hasLease() && !usable(put.getLease())
                ? Optional.of(Refused.Reason.LEASE_NOT_FOUND)
                : Optional.empty();
    }

    long make(long ttlMillis, long index, boolean anonymous) {
        last = Math.max(index, last + 1);
        while (leases.containsKey(last)) {
            last++;
        }
        leases.put(last, LeaseInfo.newBuilder()
                .setId(last)
                .setTtlMillis(ttlMillis)
                .setAnonymous(anonymous)
                .setOwner(author)
                .build());
        return last;
    }

    /** Call this after detaching a key or lock from the lease. */
    void endIfBare(long id) {
        if (id != 0 && leases.containsKey(id) && existing(id).getAnonymous() && info(id).getAttached() == 0) {
            leases.remove(id);
        }
    }

    Result.Builder grant(LeaseGrant grant, long index) {
        long id = grant.getId();
        if (id == 0) {
            return Result.newBuilder().setLease(info(make(grant.getTtlMillis(), index, false)));
        }
        if (leases.containsKey(id)) {
            return StoreModel.refused(Refused.Reason.LEASE_EXISTS);
        }
        leases.put(id, LeaseInfo.newBuilder()
                .setId(id)
                .setTtlMillis(grant.getTtlMillis())
                .setRenewals((1L << 62) + index)
                .setOwner(author)
                .build());
        return Result.newBuilder().setLease(info(id));
    }

    Result.Builder keepAlive(List<Long> ids) {
        return Result.newBuilder().setLeasesRenewed(
                LeasesRenewed.newBuilder().addAllTtlMillis(ids.stream().map(id -> keepAlive(id).getLease().getTtlMillis()).toList()));
    }

    Result.Builder keepAlive(long id) {
        if (!usable(id)) {
            return StoreModel.refused(Refused.Reason.LEASE_NOT_FOUND);
        }
        renew(id, existing(id).getTtlMillis());
        return Result.newBuilder().setLease(info(id));
    }

    private void renew(long id, long ttlMillis) {
        LeaseInfo lease = existing(id);
        leases.put(id, lease.toBuilder().setRenewals(lease.getRenewals() + 1).setTtlMillis(ttlMillis).build());
    }

    /** Whether the command's principal could delete each key and release each lock of the lease. */
    boolean mayRevoke(Command command, AuthModel auth) {
        long id = command.getLeaseRevoke().getLease();
        Stream<Command> deletes = store.keysWithLease(id).stream().map(TestLog::delete);
        Stream<Command> releases = locks.keySet().stream()
                .filter(name -> queue(name).stream().anyMatch(ticket -> ticket.getLease() == id))
                .map(name -> TestLog.release(name.toStringUtf8(), 0));
        return !command.hasAuthority() || !usable(id) || Stream.concat(deletes, releases)
                .allMatch(part -> auth.allows(part.toBuilder().setAuthority(command.getAuthority()).build()));
    }

    Result.Builder revoke(long id) {
        return usable(id)
                ? Result.newBuilder().setLeaseEnded(LeaseEnded.newBuilder().setLease(id).setRemoved(end(id)))
                : StoreModel.refused(Refused.Reason.LEASE_NOT_FOUND);
    }

    Result.Builder expire(LeaseExpire expire, long epoch) {
        LeasesExpired.Builder expired = LeasesExpired.newBuilder();
        for (DueLease due : expire.getDueList()) {
            LeaseInfo lease = leases.get(due.getLease());
            if (lease != null && expire.getEpoch() == epoch && lease.getRenewals() == due.getRenewals()) {
                expired.setRemoved(expired.getRemoved() + end(due.getLease())).addLease(due.getLease());
            }
        }
        return Result.newBuilder().setLeasesExpired(expired);
    }

    private int end(long id) {
        List<ByteString> keys = store.keysWithLease(id);
        List<Ticket> tickets = tickets(id);
        leases.remove(id);
        keys.forEach(key -> store.delete(key, false));
        List.copyOf(locks.keySet()).forEach(name -> {
            List<Ticket> own = queue(name).stream().filter(ticket -> ticket.getLease() == id).toList();
            own.forEach(ticket -> remove(name, ticket));
        });
        return keys.size() + tickets.size();
    }

    private void remove(ByteString name, Ticket ticket) {
        List<Ticket> left = new ArrayList<>(queue(name));
        left.remove(ticket);
        claims.remove(ticket.getToken());
        if (left.isEmpty()) {
            locks.remove(name);
        } else {
            locks.put(name, left);
        }
        store.changed("lock " + TestLog.hex(name));
    }

    Result.Builder acquire(LockAcquire ask, long index) {
        if (ask.hasLease() && !usable(ask.getLease())) {
            return StoreModel.refused(Refused.Reason.LEASE_NOT_FOUND);
        }
        ByteString name = ask.getName();
        List<Ticket> queue = new ArrayList<>(queue(name));
        for (int i = 0; i < queue.size(); i++) {
            Ticket ticket = queue.get(i);
            if (ticket.getOwner().equals(ask.getOwner()) && (ask.getToken() == 0 || ask.getToken() == ticket.getToken())) {
                List<Long> all = List.copyOf(claimsOn(ticket.getToken()));
                if (ask.getToken() != 0 && (all.contains(0L) || all.getLast() != ask.getClaim())) {
                    return superseded(ask, queue, i);
                }
                queue.set(i, kept(ask, ticket, index));
                locks.put(name, queue);
                endIfBare(ticket.getLease());
                if (i == 0 || ask.getWait()) {
                    claim(ticket.getToken(), ask.getClaim());
                }
                return i == 0 || ask.getWait() ? pending(queue, i, true) : held(queue);
            }
        }
        if (ask.getToken() != 0) {
            return notQueued(queue.stream().findFirst());
        }
        if (!queue.isEmpty() && !ask.getWait()) {
            return held(queue);
        }
        claim(store.next(), ask.getClaim());
        queue.add(Ticket.newBuilder()
                .setToken(store.next())
                .setOwner(ask.getOwner())
                .setLease(ask.hasLease() ? ask.getLease() : make(ask.getTtlMillis(), index, true))
                .build());
        locks.put(name, queue);
        store.changed("lock " + TestLog.hex(name));
        return pending(queue, queue.size() - 1, false);
    }

    private Result.Builder superseded(LockAcquire ask, List<Ticket> queue, int place) {
        long id = queue.get(place).getLease();
        if (ask.hasLease() ? ask.getLease() != id : !existing(id).getAnonymous()) {
            return held(queue);
        }
        renew(id, Math.max(existing(id).getTtlMillis(), ask.getTtlMillis()));
        if (place == 0) {
            claim(ask.getToken(), 0);
        }
        return place == 0 || ask.getWait() ? pending(queue, place, true) : held(queue);
    }

    private static Result.Builder notQueued(Optional<Ticket> holder) {
        Refused.Builder refused = Refused.newBuilder().setReason(Refused.Reason.NOT_HOLDER);
        holder.ifPresent(refused::setHolder);
        return Result.newBuilder().setRefused(refused);
    }

    private void claim(long token, long claim) {
        Set<Long> all = claimsOn(token);
        all.add(claim);
        if (all.size() > OwnerRecord.MAX_CLAIMS) {
            all.add(0L);
        }
    }

    private Set<Long> claimsOn(long token) {
        return claims.computeIfAbsent(token, _ -> new LinkedHashSet<>());
    }

    private Ticket kept(LockAcquire ask, Ticket ticket, long index) {
        LeaseInfo lease = existing(ticket.getLease());
        if (ask.hasLease() ? ask.getLease() == ticket.getLease() : lease.getAnonymous()) {
            renew(ticket.getLease(), ask.hasLease() ? lease.getTtlMillis() : ask.getTtlMillis());
            return ticket;
        }
        long other = ask.hasLease() ? ask.getLease() : make(ask.getTtlMillis(), index, true);
        return ticket.toBuilder().setLease(other).build();
    }

    private static Result.Builder held(List<Ticket> queue) {
        return Result.newBuilder().setRefused(
                Refused.newBuilder().setReason(Refused.Reason.LOCK_HELD).setHolder(queue.getFirst()));
    }

    private static Result.Builder pending(List<Ticket> queue, int place, boolean renewed) {
        return place == 0
                ? Result.newBuilder().setLockTaken(
                        LockTaken.newBuilder().setTicket(queue.getFirst()).setRenewed(renewed))
                : Result.newBuilder().setLockQueued(LockQueued.newBuilder()
                        .setTicket(queue.get(place))
                        .setHolder(queue.getFirst())
                        .setRenewed(renewed));
    }

    Result.Builder release(LockRelease ask) {
        Optional<Ticket> found = queue(ask.getName()).stream()
                .filter(ticket -> ticket.getToken() == ask.getToken())
                .findFirst();
        Optional<Ticket> holder = queue(ask.getName()).stream().findFirst();
        if (found.isEmpty()) {
            return notQueued(holder);
        }
        if (ask.getClaim() != 0) {
            claimsOn(ask.getToken()).remove(ask.getClaim());
            if (!claimsOn(ask.getToken()).isEmpty()) {
                return Result.newBuilder().setLockReleased(LockReleased.newBuilder().setKept(true).setHolder(holder.orElseThrow()));
            }
        }
        remove(ask.getName(), found.get());
        endIfBare(found.get().getLease());
        LockReleased.Builder released = LockReleased.newBuilder();
        queue(ask.getName()).stream().findFirst().ifPresent(released::setHolder);
        return Result.newBuilder().setLockReleased(released);
    }
}
