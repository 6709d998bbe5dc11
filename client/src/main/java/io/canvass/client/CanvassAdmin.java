package io.canvass.client;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Operates the cluster: members, alarms, backups, leases and access rights. Thread-safe.
 *
 * <p>The cluster cannot recognize a repeated change of members or rights, so the client never repeats one that may have arrived. Such a
 * call fails with the outcome {@code UNKNOWN}. Calls with a file may take any time, and try the next node if a transfer stalls for a
 * minute or the client's timeout, whichever is longer. A malformed name or ID causes an {@link IllegalArgumentException}.
 */
public final class CanvassAdmin {
    private final AsyncCanvassAdmin async;

    CanvassAdmin(AsyncCanvassAdmin async) {
        this.async = async;
    }

    /** The leader, the members and their lag. It needs no leader. */
    public ClusterStatus status() {
        return Results.await(() -> async.status());
    }

    /** Asks all members for their role, disk, links and alarms. It needs no leader. */
    public ClusterReport report() {
        return Results.await(() -> async.report());
    }

    /**
     * The elections that the reachable members remember, newest first. It needs no leader.
     *
     * @param limit from 1 to 200
     */
    public List<LeaderElection> leaderElections(int limit) {
        return Results.await(() -> async.leaderElections(limit));
    }

    /** The Canvass version of the node that answers. */
    public String version() {
        return Results.await(() -> async.version());
    }

    /**
     * Adds an observer, and returns it. The result is empty for a dry run.
     *
     * @param address the {@code host:port} at which its peers reach it
     */
    public Optional<ClusterStatus.Member> addMember(String id, String address, MemberOption... options) {
        return Results.await(() -> async.addMember(id, address, options));
    }

    /** Changes a member's address, URL or promotion, and returns the member. */
    public Optional<ClusterStatus.Member> updateMember(String id, MemberOption... options) {
        return Results.await(() -> async.updateMember(id, options));
    }

    /** Removes a member. The result is empty, except for a dry run. */
    public Optional<ClusterStatus.Member> removeMember(String id, MemberOption... options) {
        return Results.await(() -> async.removeMember(id, options));
    }

    /** Makes an observer a voter. */
    public Optional<ClusterStatus.Member> promoteMember(String id, MemberOption... options) {
        return Results.await(() -> async.promoteMember(id, options));
    }

    /** Makes a voter an observer. */
    public Optional<ClusterStatus.Member> demoteMember(String id, MemberOption... options) {
        return Results.await(() -> async.demoteMember(id, options));
    }

    /** Lets a member that lost its disk rejoin as an observer. */
    public Optional<ClusterStatus.Member> replaceMember(String id, MemberOption... options) {
        return Results.await(() -> async.replaceMember(id, options));
    }

    public ClusterStatus.StopCheck safeToStop(String id) {
        return Results.await(() -> async.safeToStop(id));
    }

    /** Transfers leadership to the best successor, and returns the leader's ID. */
    public Optional<String> transferLeadership(MemberOption... options) {
        return Results.await(() -> async.transferLeadership(options));
    }

    /** Transfers leadership to a voter, and returns the leader's ID. */
    public Optional<String> transferLeadership(String to, MemberOption... options) {
        return Results.await(() -> async.transferLeadership(to, options));
    }

    /** Asks all members for their alarms. It needs no leader. */
    public ClusterAlarms alarms() {
        return Results.await(() -> async.alarms());
    }

    /** Clears the alarms whose cause has ended. */
    public ClusterAlarms clearAlarms() {
        return Results.await(() -> async.clearAlarms());
    }

    /** Deletes the history below a revision, and returns the oldest revision that can still be read. */
    public long compact(long revision) {
        return Results.await(() -> async.compact(revision));
    }

    /**
     * Saves a snapshot, and returns its revision. The file is replaced only after the download has matched its checksum.
     *
     * @param options {@link ReadOption#local} works without a leader
     */
    public long backup(Path file, ReadOption... options) {
        return Results.await(() -> async.backup(file, options));
    }

    /** Has a node check a snapshot. Fails with the type {@code invalid-snapshot} if the file is damaged. */
    public BackupInfo verifyBackup(Path file) {
        return Results.await(() -> async.verifyBackup(file));
    }

    /** Saves the keys that begin with the prefix, at one revision, and returns their number. The file is replaced only when it is complete. */
    public long exportKeys(String prefix, Path file, ReadOption... options) {
        return Results.await(() -> async.exportKeys(prefix, file, options));
    }

    /**
     * The folders below the prefix that take the most disk space: the largest 1000, or fewer with
     * {@link ReadOption#limit}.
     *
     * @param separator the text that ends a folder, usually {@code /}
     * @param depth the levels of folders, from 1 to 10
     */
    public DiskUsage usage(String prefix, String separator, int depth, ReadOption... options) {
        return Results.await(() -> async.usage(prefix, separator, depth, options));
    }

    /**
     * Writes the keys of an export in several transactions, and returns their number. It skips the keys that had a
     * lease, such as service registrations, and the locks of ShedLock.
     */
    public long importKeys(Path file) {
        return Results.await(() -> async.importKeys(file));
    }

    /** Like {@link #importKeys}, but also counts the skipped keys. */
    public ImportResult importUnleasedKeys(Path file) {
        return Results.await(() -> async.importUnleasedKeys(file));
    }

    /**
     * The held locks whose names begin with the prefix, by name. A long list is read in pages, at different times.
     */
    public List<NamedLock> locks(String prefix, ReadOption... options) {
        return Results.await(() -> async.locks(prefix, options));
    }

    /** Like {@link #locks}, for the elections of {@link CanvassClient#election}. */
    public List<NamedLock> elections(String prefix, ReadOption... options) {
        return Results.await(() -> async.elections(prefix, options));
    }

    /** All leases. A long list is read in pages, at different times. */
    public List<LeaseInfo> leases(ReadOption... options) {
        return Results.await(() -> async.leases(options));
    }

    public Optional<LeaseInfo> lease(String id, ReadOption... options) {
        return Results.await(() -> async.lease(id, options));
    }

    /** The keys that are attached to a lease. Fails with the type {@code lease-not-found} if there is no such lease. */
    public List<String> leaseKeys(String id, ReadOption... options) {
        return Results.await(() -> async.leaseKeys(id, options));
    }

    /** Renews any lease once, and returns whether it exists. */
    public boolean renewLease(String id) {
        return Results.await(() -> async.renewLease(id));
    }

    /** Ends any lease, deletes its keys and locks, and returns whether it existed. */
    public boolean revokeLease(String id) {
        return Results.await(() -> async.revokeLease(id));
    }

    public Auth.Caller whoAmI() {
        return Results.await(() -> async.whoAmI());
    }

    /** See {@link AsyncCanvassAdmin#principalId}. */
    public Optional<String> principalId() {
        return Results.await(() -> async.principalId());
    }

    public List<Auth.Role> roles() {
        return Results.await(() -> async.roles());
    }

    public Optional<Auth.Role> role(String name) {
        return Results.await(() -> async.role(name));
    }

    /** Creates or replaces a role, and returns whether it is new. */
    public boolean putRole(String name, List<Auth.Right> rights) {
        return Results.await(() -> async.putRole(name, rights));
    }

    /** Deletes an unused role, and returns whether it existed. */
    public boolean deleteRole(String name) {
        return Results.await(() -> async.deleteRole(name));
    }

    public List<Auth.Principal> tokens() {
        return Results.await(() -> async.tokens());
    }

    public Optional<Auth.Principal> token(String name) {
        return Results.await(() -> async.token(name));
    }

    /**
     * Creates a token. After the outcome {@code UNKNOWN}, revoke the token and create it again.
     *
     * @param ttl empty if the token never expires
     */
    public Auth.Token createToken(String name, List<String> roles, Optional<Duration> ttl) {
        return Results.await(() -> async.createToken(name, roles, ttl));
    }

    /**
     * Gives a token a new secret.
     *
     * @param overlap how long the old secret stays valid
     * @param ttl empty if the token never expires
     */
    public Auth.Token rotateToken(String name, Duration overlap, Optional<Duration> ttl) {
        return Results.await(() -> async.rotateToken(name, overlap, ttl));
    }

    /** Returns whether the token existed. */
    public boolean revokeToken(String name) {
        return Results.await(() -> async.revokeToken(name));
    }

    public List<Auth.Principal> certificates() {
        return Results.await(() -> async.certificates());
    }

    public Optional<Auth.Principal> certificate(String name) {
        return Results.await(() -> async.certificate(name));
    }

    /**
     * Registers a client certificate, and returns whether the name is new.
     *
     * @param match such as {@code dns:web.example.net}
     * @param ttl empty if the registration never expires
     */
    public boolean putCertificate(String name, String match, List<String> roles, Optional<Duration> ttl) {
        return Results.await(() -> async.putCertificate(name, match, roles, ttl));
    }

    /** Returns whether the certificate was registered. */
    public boolean deleteCertificate(String name) {
        return Results.await(() -> async.deleteCertificate(name));
    }

    /**
     * Up to 1000 audit entries, oldest first. Each node has its own log, so use a client with one node's URL.
     *
     * @param after a sequence number; 0 for the oldest entries
     */
    public List<Auth.AuditEntry> audit(long after) {
        return Results.await(() -> async.audit(after));
    }
}
