package io.canvass.kv.node.config;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

/** An address in the settings either works or prevents the node from starting. */
class AddressesTest {
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withUserConfiguration(ConfigConfiguration.class)
            .withPropertyValues("server.address=127.0.0.1");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            kv.cluster.voters=kv-1@0.0.0.0:9080,kv-2@b:9080           | other machines cannot connect to 0.0.0.0
            kv.cluster.voters=kv-2@b:9080 kv.peer.advertise=[::]:9080 | other machines cannot connect to [::]
            kv.cluster.voters=kv-1@a:8080,kv-2@b:8080                 | that is also this node's peer port
            server.port=9080                                          | that is also this node's peer port
            kv.node.url=http://a:80800                                | that is not the base URL
            kv.node.url=http://kv_1:80800                             | that is not the base URL
            """)
    void anAddressThatCannotWorkIsRefused(String settings, String reason) {
        runner.withPropertyValues(settings.split(" ", -1))
                .run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining(reason));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            server.address=127.0.0.2 server.port=9080        | http://127.0.0.2:9080
            server.address=::1                               | http://[::1]:8080
            server.address=0.0.0.0 kv.security.insecure=true | http://127.0.0.1:8080
            kv.cluster.voters=kv-1@0.0.0.0:9080 kv.peer.insecure=true | http://0.0.0.0:8080
            """)
    void aSingleNodeReportsAUrlThatWorksOnItsMachine(String settings, String url) {
        runner.withPropertyValues(settings.split(" ", -1))
                .run(context -> assertThat(context.getBean(ClusterPlan.class).url()).isEqualTo(url));
    }

    /** Addresses also come from API clients, in requests to add a member. */
    @Test
    void aLongAddressDoesNotOverflowTheStack() {
        assertThat(MemberSyntax.isAddress(":".repeat(50_000))).isFalse();
        assertThat(MemberSyntax.isAddress("a.".repeat(25_000) + ":1")).isFalse();
    }
}
