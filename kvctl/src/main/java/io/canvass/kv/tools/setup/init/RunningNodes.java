package io.canvass.kv.tools.setup.init;

import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;

import org.bouncycastle.cert.X509CertificateHolder;

/** Checks the certificates that the nodes have loaded. */
@FunctionalInterface
interface RunningNodes {
    RunningNodes UNCHECKED = (_, _, _) -> {};

    /**
     * @param nodes must include all members
     * @param condition for each of a node's bundles
     * @param otherwise follows the ID of a node that does not meet it
     * @throws IOException with a sentence that names the node
     */
    void require(List<Node> nodes, Predicate<Bundle> condition, String otherwise) throws IOException;

    /**
     * @param issuer the name of the CA that signed the node's certificate
     * @param trusted the SHA-256 of each trusted CA
     */
    record Bundle(String issuer, List<String> trusted) {
        boolean trusts(X509CertificateHolder ca) {
            return trusted.contains(Pem.sha256(ca));
        }

        /** Each CA of {@link Authority} has a random name. */
        boolean isIssuedBy(X509CertificateHolder ca) {
            return issuer.equals(ca.getSubject().toString());
        }
    }
}
