package io.canvass.kv.tools.setup.init;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

import org.bouncycastle.cert.X509CertificateHolder;

/**
 * Replaces the CA and every node's key in a {@link ClusterFolder}. Each step first checks that the running nodes have
 * the files of the step before. A step can be repeated, also after it was interrupted.
 */
final class CaChange {
    /** The new CA's certificate and key, in the admin's folder. It exists while a change is in progress. */
    static final String NEXT = "next-ca.pem";

    enum Step {
        TRUST,
        SWITCH,
        RETIRE,
        CHECK
    }

    private final ClusterFolder folder;
    private final List<Node> nodes;
    private final RunningNodes running;
    private final Path nextFile;
    private final Path adminCa;

    CaChange(ClusterFolder folder, List<Node> nodes, RunningNodes running) {
        this.folder = folder;
        this.nodes = nodes;
        this.running = running;
        this.nextFile = folder.inAdmin(NEXT);
        this.adminCa = folder.inAdmin(ClusterFolder.CA);
    }

    void take(Step step, Instant now) throws IOException, GeneralSecurityException {
        switch (step) {
            case TRUST -> trustNext(now);
            case SWITCH -> switchToNext();
            case RETIRE -> retireOld();
            case CHECK -> check();
        }
    }

    private void trustNext(Instant now) throws IOException, GeneralSecurityException {
        List<Path> stores = new ArrayList<>(List.of(adminCa));
        nodes.forEach(node -> stores.add(folder.inTls(node, ClusterFolder.CA)));
        for (Path store : stores) {
            var _ = Pem.certificates(store);
        }
        running.require(nodes, _ -> true, "");
        if (Files.notExists(nextFile)) {
            Authority created = Authority.create(now);
            Pem.write(nextFile, Pem.of(created.certificate()) + Pem.of(created.key()));
        }
        for (Path store : stores) {
            Pem.add(store, List.of(next().certificate()));
        }
    }

    private void switchToNext() throws IOException, GeneralSecurityException {
        Authority next = next();
        running.require(nodes, bundle -> bundle.trusts(next.certificate()),
                "does not trust the new CA yet. Install its folder from the step 'trust'");
        List<Node> pending = new ArrayList<>();
        for (Node node : nodes) {
            if (!isSwitched(node, next)) {
                pending.add(node);
            }
        }
        folder.renewWithNewKeys(pending, next);
    }

    private void retireOld() throws IOException, GeneralSecurityException {
        Authority next = next();
        for (Node node : nodes) {
            if (!isSwitched(node, next)) {
                throw new IOException(node.id() + " has no certificate of the new CA, and would be cut off. Nothing was"
                        + " changed. Take the step 'switch' first");
            }
        }
        running.require(nodes, bundle -> bundle.isIssuedBy(next.certificate()),
                "still uses its old certificate. Install its folder from the step 'switch'");
        // The admin's file begins with the CA that issues, so it changes last.
        List<X509CertificateHolder> trusted = Pem.certificates(adminCa);
        X509CertificateHolder old = trusted.getFirst();
        if (!old.equals(next.certificate())) {
            Pem.add(folder.inAdmin(ClusterFolder.RETIRED), List.of(old));
            List<X509CertificateHolder> retired = Pem.certificates(folder.inAdmin(ClusterFolder.RETIRED));
            for (Node node : nodes) {
                Pem.add(folder.inTls(node, ClusterFolder.RETIRED), retired);
                Path store = folder.inTls(node, ClusterFolder.CA);
                Pem.write(store, Pem.certificates(store).stream().filter(ca -> !ca.equals(old)).toList());
            }
            Pem.write(folder.inAdmin(ClusterFolder.CA_KEY), Pem.of(next.key()));
            List<X509CertificateHolder> kept = new ArrayList<>(trusted.subList(1, trusted.size()));
            kept.remove(next.certificate());
            kept.addFirst(next.certificate());
            Pem.write(adminCa, kept);
        }
        Files.delete(nextFile);
    }

    private void check() throws IOException {
        Path file = folder.inAdmin(ClusterFolder.RETIRED);
        if (Files.exists(nextFile) || Files.notExists(file)) {
            throw new IOException("The old CA is still trusted. Take the steps 'trust', 'switch' and 'retire' first");
        }
        List<X509CertificateHolder> retired = Pem.certificates(file);
        running.require(nodes, bundle -> retired.stream().noneMatch(bundle::trusts),
                "still trusts the old CA. Install its folder from the step 'retire'");
    }

    private boolean isSwitched(Node node, Authority next) throws IOException, GeneralSecurityException {
        return next.hasIssued(Pem.certificate(folder.inTls(node, ClusterFolder.CERTIFICATE)));
    }

    private Authority next() throws IOException {
        if (Files.notExists(nextFile)) {
            throw new IOException("No change of the CA is in progress. It begins with --new-ca trust, and ends with"
                    + " --new-ca check");
        }
        return new Authority(Pem.certificate(nextFile), Pem.key(nextFile));
    }
}
