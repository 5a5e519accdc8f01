/**
 * Hooks that report spans to an OpenTracing tracer. The application provides {@code io.opentracing:opentracing-api}.
 */
package io.perigee.client.trace.hook;
