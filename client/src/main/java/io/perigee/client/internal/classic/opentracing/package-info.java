/**
 * The spans of the hooks for OpenTracing.
 */
package io.perigee.client.internal.classic.opentracing;
