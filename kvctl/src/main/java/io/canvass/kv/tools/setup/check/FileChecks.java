package io.canvass.kv.tools.setup.check;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

import io.canvass.kv.node.config.InvalidSettingException;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.config.SettingsDryRun;
import io.canvass.kv.node.maintenance.backup.schedule.BackupPlan;
import io.canvass.kv.node.security.AdminFile;
import io.canvass.kv.node.security.Issuer;
import io.canvass.kv.node.security.tls.HttpBundles;
import io.canvass.kv.node.security.tls.HttpTlsConfiguration;
import io.canvass.kv.node.security.tls.PeerBundle;
import io.canvass.kv.node.security.tls.TlsLimits;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.ssl.SslBundleRegistrar;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.io.support.SpringFactoriesLoader;

/** Opens the files that settings name, with the code of a starting node. */
final class FileChecks {
    private final SettingsDryRun settings;
    private final List<Path> absentPaths;
    private final Consumer<String> notes;

    /** @param absentPaths files and folders that the node has, but this process may lack */
    FileChecks(SettingsDryRun settings, List<Path> absentPaths, Consumer<String> notes) {
        this.settings = settings;
        this.absentPaths = absentPaths;
        this.notes = notes;
    }

    /** @throws InvalidSettingException for the first file that would stop the start */
    void run() {
        checkTls();
        HttpBundles.warnings(settings.environment()).forEach(warning -> notes.accept("Warning: " + warning));
        if (!lacks(settings.properties().security().adminTokenFile())) {
            var _ = AdminFile.of(settings.properties().security());
        }
        settings.properties().security().issuers().forEach((name, issuer) -> {
            Issuer.checkSettings(name, issuer);
            if (!lacks(issuer.caFile(), issuer.keysFile(), issuer.kubernetesTokenFile(),
                    issuer.proxyCredentialsFile())) {
                var _ = Issuer.of(name, issuer);
            }
        });
        KvProperties.S3 s3 = settings.properties().backup().s3();
        boolean absent = lacks(s3.credentialsFile(), s3.caFile(), s3.webIdentityTokenFile(), s3.proxyCredentialsFile());
        BackupPlan backups = absent ? BackupPlan.of(settings.properties()) : BackupPlan.check(settings.properties());
        backups.warning().ifPresent(warning -> notes.accept("Warning: " + warning));
    }

    private void checkTls() {
        Set<String> skipped = dropAbsentBundles();
        DefaultSslBundleRegistry bundles = new DefaultSslBundleRegistry();
        HttpTlsConfiguration.register(settings.bean(SslBundleRegistrar.class), bundles);
        KvProperties.Tls peers = settings.properties().peer().tls();
        if (skipped.contains(peers.bundle())) {
            var _ = PeerBundle.identity(peers.identity());
        } else if (peers.isOn()) {
            var _ = PeerBundle.open(settings.plan().nodeId(), peers, bundles);
        }
        TlsLimits limits = new TlsLimits(
                SpringFactoriesLoader.forDefaultResourceLocation().load(TlsLimits.CipherSyntax.class).getFirst());
        HttpBundles.settings(settings.environment()).forEach((prefix, ssl) -> {
            if (!skipped.contains(ssl.getBundle())
                    && ssl.getServerNameBundles().stream().noneMatch(named -> skipped.contains(named.bundle()))
                    && !lacks(ssl.getCertificate(), ssl.getCertificatePrivateKey(), ssl.getTrustCertificate(), ssl.getKeyStore(), ssl.getTrustStore())) {
                var _ = HttpBundles.open(prefix, ssl, bundles);
                var _ = limits.open(prefix, ssl, bundles);
                SslBundles limited = limits.view(prefix, ssl, bundles);
                ssl.getServerNameBundles().forEach(named -> limited.getBundle(named.bundle()));
            }
        });
    }

    private Set<String> dropAbsentBundles() {
        SslProperties.Bundles bundles = settings.bean(SslProperties.class).getBundle();
        Set<String> absent = new HashSet<>();
        bundles.getPem().forEach((name, pem) -> {
            if (lacks(pem.getKeystore().getCertificate(), pem.getKeystore().getPrivateKey(), pem.getTruststore().getCertificate())) {
                absent.add(name);
            }
        });
        bundles.getJks().forEach((name, jks) -> {
            if (lacks(jks.getKeystore().getLocation(), jks.getTruststore().getLocation())) {
                absent.add(name);
            }
        });
        bundles.getPem().keySet().removeAll(absent);
        bundles.getJks().keySet().removeAll(absent);
        return absent;
    }

    /** Whether one of these files is expected to be missing here, and is. A setting may also hold a key itself, which is never printed. */
    private boolean lacks(@Nullable String... locations) {
        for (String location : locations) {
            if (location == null || location.isBlank() || location.contains("-----BEGIN") || location.matches("(?s)(base64|classpath):.*")) {
                continue;
            }
            Path file = Path.of(location.replaceFirst("^file:", "")).toAbsolutePath().normalize();
            if (absentPaths.stream().anyMatch(file::startsWith) && isMissing(file)) {
                notes.accept(file + " is not here, so the settings that need it were not checked.");
                return true;
            }
        }
        return false;
    }

    /** An optional Secret that does not exist is mounted as a folder with only hidden files. */
    private static boolean isMissing(Path file) {
        String[] visible = file.toFile().list((_, name) -> !name.startsWith("."));
        return visible == null ? !Files.exists(file) : visible.length == 0;
    }
}
