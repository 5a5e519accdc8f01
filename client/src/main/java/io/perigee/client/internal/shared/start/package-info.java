/**
 * The start of a consumer group, as the subscribers of one member share it.
 */
package io.perigee.client.internal.shared.start;
