package io.canvass.kv.etcd;

import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

class EtcdConfigurationTest {
    @Test
    void anEmptyPortLeavesTheApiOff() {
        new ApplicationContextRunner()
                .withUserConfiguration(EtcdConfiguration.class)
                .withPropertyValues("kv.etcd.port=")
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(EtcdConfiguration.class));
    }
}
