package io.canvass.kv.tools.keys.transfer;

/** Reaches into this package, for the tests that need the whole service. */
public final class TransferInternals {
    public static final int MAX_VALUE_BYTES = ExportReader.MAX_VALUE_BYTES;

    private TransferInternals() {}
}
