package io.canvass.kv.e2e.operations;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

import io.canvass.kv.e2e.harness.EtcdConnection;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.etcd.auth.Script;
import io.canvass.kv.node.support.etcd.RealEtcd;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("full")
class EtcdUsersIT {
    @RegisterExtension
    private final LocalCluster cluster = LocalCluster.of(3, "--kv.peer.insecure=true").withEtcdPorts();

    @Test
    void aSetUpScriptSecuresEveryNodeAndALoginWorksOnAll() throws IOException, InterruptedException {
        LocalNode follower = cluster.others(cluster.awaitLeader()).findFirst().orElseThrow();
        for (String line : List.of("user add root:r", "role add app", "role grant-permission app --prefix readwrite app/",
                "user add web:w", "user grant-role web app", "auth enable")) {
            etcdctl(follower, line);
        }
        String token = on(follower, script -> script.logIn("web:w"));
        for (LocalNode node : cluster.nodes()) {
            assertThat(on(node, script -> script.run("- Range key: 'app/k'"))).endsWith("user name is empty");
            assertThat(on(node, script -> script.run(token + " Put key: 'app/k'"))).isEmpty();
            assertThat(node.http().get(node.url() + "/v1/kv/app/k").status()).isEqualTo(401);
        }

        assertThat(on(follower, script -> script.run("root:r UserChangePassword name: 'web' password: 'new'"))).isEmpty();
        for (LocalNode node : cluster.nodes()) {
            assertThat(on(node, script -> script.run(token + " Range key: 'app/k'"))).endsWith("invalid auth token");
            etcdctl(node, "--user web:new put app/k v");
        }
        etcdctl(follower, "--user root:r auth disable");
        etcdctl(follower, "put k v");
    }

    private static String on(LocalNode node, Function<Script, String> calls) {
        try (EtcdConnection connection = new EtcdConnection(node, node.access())) {
            return calls.apply(new Script(connection.channel()));
        }
    }

    private static void etcdctl(LocalNode node, String line) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                RealEtcd.program("etcdctl").toString(), "--endpoints=127.0.0.1:" + node.etcdPort(), "--dial-timeout=1m", "--command-timeout=1m"));
        command.addAll(List.of(line.split(" ")));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s: %s", line, output).isZero();
    }
}
