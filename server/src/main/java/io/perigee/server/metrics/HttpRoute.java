package io.perigee.server.metrics;

import java.util.stream.Stream;

/**
 * The paths of an {@link HttpEndpoint}. Each declares whether it is open to all, or needs the right to monitor.
 */
enum HttpRoute
{
    HEALTH("/health", true),
    METRICS("/metrics", false);

    final String path;
    final boolean isOpen;

    HttpRoute(final String path, final boolean isOpen)
    {
        this.path = path;
        this.isOpen = isOpen;
    }

    /** Null if there is none. */
    static HttpRoute of(final String path)
    {
        return Stream.of(values()).filter((route) -> route.path.equals(path)).findFirst().orElse(null);
    }
}
