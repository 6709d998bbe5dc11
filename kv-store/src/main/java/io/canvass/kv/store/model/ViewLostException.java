package io.canvass.kv.store.model;

/** A {@link PinnedView} ended during a read, because it was closed or the store installed a copy of another node's state. */
public final class ViewLostException extends StoreException {
    private static final long serialVersionUID = 1L;

    public ViewLostException(String message) {
        super(message);
    }
}
