package io.canvass.raft.transport;

import java.util.Optional;
import java.util.function.Function;

import io.canvass.raft.core.Lane;
import io.canvass.raft.progress.Ways;

/** Carries out the choice of detours on the links to the members. */
record PeerWays(Function<String, Optional<PeerLink>> links) implements Ways {
    @Override
    public boolean isRelay(String member) {
        return links.apply(member).filter(link -> link.lane(Lane.CONTROL).offersToRelay()).isPresent();
    }

    @Override
    public void route(String peer, Optional<String> relay) {
        links.apply(peer).ifPresent(link ->
                link.route(relay, () -> relay.flatMap(links).flatMap(PeerLink::newDirectChannel)));
    }

    @Override
    public boolean tryDirect(String peer) {
        return links.apply(peer).filter(PeerLink::tryDirect).isPresent();
    }
}
