/**
 * The start of a consumer group, as the subscribers of one member share it. Not meant for applications.
 */
package io.perigee.client.start;
