/**
 * The source of pulls in log order.
 */
package io.perigee.broker.delivery.log;
