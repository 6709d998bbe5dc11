package io.canvass.kv.startup;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

import io.canvass.kv.node.config.ConfigConfiguration;
import io.canvass.kv.node.config.DataPaths;
import io.canvass.kv.node.config.InvalidSettingException;
import io.canvass.kv.node.replication.startup.Bootstrapper;
import io.canvass.kv.node.replication.startup.ReplicaOpener;
import io.canvass.kv.node.security.tls.TlsLimits;
import io.canvass.kv.store.KvStore;
import io.canvass.raft.runtime.Host;
import io.canvass.raft.runtime.RaftListener;
import io.canvass.raft.transport.PeerSecurity;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.support.GenericApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

class UnfinishedRestoreTest {
    @TempDir
    Path dataDir;

    @Test
    void anInterruptedRestorePreventsStartupWithoutChangingTheDirectory() throws Exception {
        Files.createDirectory(DataPaths.restoring(dataDir));
        new ApplicationContextRunner()
                .withUserConfiguration(ConfigConfiguration.class, ReplicaConfiguration.class)
                .withBean(PeerSecurity.class, PeerSecurity::plain)
                .withBean(Host.class, () -> Host.SYSTEM)
                .withBean(SslBundles.class, DefaultSslBundleRegistry::new)
                .withBean(Bootstrapper.class, () -> () -> {
                    throw new AssertionError("Startup must fail before bootstrap");
                })
                .withBean(TlsLimits.class, () -> new TlsLimits(Arrays::stream))
                .withInitializer(context -> ((GenericApplicationContext) context).registerBean(KvStore.class, () -> context
                        .getBean(ReplicaOpener.class).open(List.of(), RaftListener.NONE, _ -> {}).store()))
                .withPropertyValues("kv.data-dir=" + dataDir, "server.address=127.0.0.1")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOf(InvalidSettingException.class)
                        .hasMessageContaining("a restore into it was not finished"));
        assertThat(dataDir).isDirectoryNotContaining("glob:**/{raft,state}");
    }

    @Test
    void anEmptyDirectoryIsNotRefused() {
        DataPaths.requireNoUnfinishedRestore(dataDir.toString());
        DataPaths.requireNoUnfinishedRestore(dataDir.resolve("absent").toString());
    }
}
