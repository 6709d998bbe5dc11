package io.canvass.spring;

import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.util.Collections;
import java.util.Map;

import javax.net.ssl.KeyManager;
import javax.net.ssl.X509KeyManager;

import io.canvass.client.CanvassClient;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.NestedExceptionUtils;

/** Gives the client each reloaded SSL bundle, unless no connection could be made with it. */
final class BundleUpdates {
    private static final Log LOG = LogFactory.getLog(BundleUpdates.class);
    private static final Map<String, String> SIGNATURES =
            Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA", "EdDSA", "EdDSA");

    private BundleUpdates() {}

    static void follow(SslBundles bundles, String name, CanvassClient client) {
        try {
            bundles.addBundleUpdateHandler(name, next -> update(name, next, client));
        } catch (NoSuchSslBundleException e) {
            LOG.warn("The application's SslBundles lack the bundle " + name + ", so its changes are ignored");
        }
    }

    private static void update(String name, SslBundle next, CanvassClient client) {
        try {
            requireMatchingKeys(next);
            client.updateSslContext(next.createSslContext());
            LOG.info("New connections to Canvass use the reloaded SSL bundle " + name);
        } catch (GeneralSecurityException | RuntimeException e) {
            LOG.error("The SSL bundle " + name + " was changed, but cannot be used ("
                    + NestedExceptionUtils.getMostSpecificCause(e).getMessage() + "). The previous one stays in use");
        }
    }

    /** During a renewal, one of the two files can be new while the other is still old. */
    private static void requireMatchingKeys(SslBundle bundle) throws GeneralSecurityException {
        KeyStore store = bundle.getStores().getKeyStore();
        if (store == null) {
            return;
        }
        for (KeyManager manager : bundle.getManagers().getKeyManagers()) {
            for (String alias : Collections.list(store.aliases())) {
                PrivateKey key = manager instanceof X509KeyManager keys ? keys.getPrivateKey(alias) : null;
                if (key != null && !match(key, store.getCertificate(alias).getPublicKey())) {
                    throw new GeneralSecurityException("its private key does not match its certificate");
                }
            }
        }
    }

    private static boolean match(PrivateKey key, PublicKey certified) throws GeneralSecurityException {
        String algorithm = SIGNATURES.get(key.getAlgorithm());
        if (algorithm == null) {
            return true;
        }
        Signature signature = Signature.getInstance(algorithm);
        signature.initSign(key);
        byte[] signed = signature.sign();
        signature.initVerify(certified);
        return signature.verify(signed);
    }
}
