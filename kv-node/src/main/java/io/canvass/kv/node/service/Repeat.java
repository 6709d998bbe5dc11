package io.canvass.kv.node.service;

/** Whether a write can safely be sent again if its outcome is unknown. */
public enum Repeat {
    SAFE,
    UNSAFE
}
