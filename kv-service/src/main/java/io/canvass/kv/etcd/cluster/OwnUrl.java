package io.canvass.kv.etcd.cluster;

import io.canvass.kv.etcd.call.EtcdPort;
import io.canvass.kv.node.cluster.membership.EtcdUrls;
import io.canvass.kv.node.config.ClusterPlan;
import io.canvass.kv.node.config.KvProperties;
import org.springframework.boot.web.server.Ssl;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.stereotype.Component;

/** Puts this node's URL into the member list. */
@Component
final class OwnUrl {
    OwnUrl(KvProperties settings, ServerProperties http, ClusterPlan plan, EtcdPort port, EtcdUrls urls) {
        String configured = settings.etcd().url();
        // The HTTP URL's scheme may be that of a proxy.
        String scheme = Ssl.isEnabled(http.getSsl()) ? "https" : "http";
        port.whenKnown(number -> urls.advertise(configured.isEmpty() ? derived(scheme, plan.url(), number) : configured));
    }

    /** {@link java.net.URI#getHost} would not accept a name with an underscore. */
    static String derived(String scheme, String httpUrl, int port) {
        return scheme + "://" + httpUrl.replaceFirst("^https?://(?:[^/]*@)?(\\[[^]]*]|[^:/]*).*", "$1") + ":" + port;
    }
}
