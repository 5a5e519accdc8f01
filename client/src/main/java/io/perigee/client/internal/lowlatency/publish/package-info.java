/**
 * How a publisher works.
 */
package io.perigee.client.internal.lowlatency.publish;
