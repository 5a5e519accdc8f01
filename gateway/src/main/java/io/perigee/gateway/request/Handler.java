package io.perigee.gateway.request;

import io.perigee.gateway.remoting.Refusal;

/**
 * Serves the requests of one code.
 */
@FunctionalInterface
public interface Handler
{
    /**
     * Answer now or later, or throw a {@link Refusal}. Never waits. The command has its body only during this call.
     */
    void handle(Request request);
}
