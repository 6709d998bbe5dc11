package io.canvass.kv.node.maintenance.state;

import java.util.Map;

import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.replication.startup.StartupHook;
import io.canvass.raft.storage.Formation;
import io.canvass.raft.transport.PeerSecurity;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Creates the startup step that heals the state. */
@Configuration(proxyBeanMethods = false)
class UpkeepConfiguration {
    @Bean
    StartupHook stateHealing(KvProperties properties, PeerSecurity security) {
        return new StartupHook() {
            @Override
            public void beforeOpen(Formation formation, Map<String, String> peers) {
                new StateHealing(properties, formation, peers, security).runIfAsked();
            }
        };
    }
}
