/**
 * The source of pulls that read last values.
 */
package io.perigee.broker.delivery.values;
