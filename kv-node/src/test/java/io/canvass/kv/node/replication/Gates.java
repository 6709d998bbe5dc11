package io.canvass.kv.node.replication;

/** Creates a {@link NodeGate} in each of its states. */
public final class Gates {
    private Gates() {}

    public static NodeGate starting() {
        return new NodeGate();
    }

    public static NodeGate open() {
        NodeGate gate = new NodeGate();
        gate.start();
        return gate;
    }

    public static NodeGate draining() {
        NodeGate gate = open();
        gate.stop();
        return gate;
    }
}
