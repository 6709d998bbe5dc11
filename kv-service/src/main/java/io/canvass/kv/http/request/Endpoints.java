package io.canvass.kv.http.request;

import java.util.List;

/** A Spring component that serves API paths. {@code KvRoutes} finds all of them at startup. */
public interface Endpoints {
    /** Called once. Several components may serve different methods of one path. */
    List<Endpoint> endpoints();
}
