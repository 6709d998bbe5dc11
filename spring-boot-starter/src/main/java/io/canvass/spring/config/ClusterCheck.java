package io.canvass.spring.config;

import java.util.Collections;
import java.util.List;
import java.util.Optional;

import io.canvass.client.CanvassClient;
import io.canvass.client.UnavailableException;
import io.canvass.spring.config.Imports.Provenance;

/** Stops the start if the configuration is from another cluster than the one that the client uses. */
final class ClusterCheck {
    private ClusterCheck() {}

    /** @param nodes the nodes that are set now. A client bean of the application's own may have others */
    static void verify(Imports imports, CanvassClient client, List<String> nodes) {
        Provenance source = imports.provenance();
        if (imports.locations().stream().allMatch(location -> imports.content(location).propertyCount() == 0)) {
            return;
        }
        boolean same = source.cluster()
                .flatMap(imported -> identity(client, imports.locations().get(0)).map(imported::equals))
                .orElseGet(() -> !Collections.disjoint(source.nodes(), nodes) || hasSameValues(client, imports));
        if (!same) {
            throw new IllegalStateException("The configuration " + imports.entries() + " was imported from " + source.nodes()
                    + ", but the client uses another cluster" + (nodes.equals(source.nodes()) ? "" : ", " + nodes)
                    + ". Service connections, beans, @PropertySource and @DynamicPropertySource come too late for spring.config.import."
                    + " Set canvass.nodes in a configuration file or as an environment variable,"
                    + " or leave it empty and make the import optional.");
        }
    }

    /** For values whose cluster is unknown, as after a start from the fallback copy. */
    private static boolean hasSameValues(CanvassClient client, Imports imports) {
        try {
            return imports.locations().stream().allMatch(location -> imports.content(location).isOf(location.texts(location.read(client))));
        } catch (UnavailableException e) {
            return false;
        }
    }

    private static Optional<String> identity(CanvassClient client, Location location) {
        try {
            // The token may read this key, whether or not it exists.
            client.get(location.key());
            return client.clusterId();
        } catch (UnavailableException e) {
            return Optional.empty();
        }
    }
}
