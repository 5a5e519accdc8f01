/**
 * The watch lists of sessions, and their changes in the middle of a pull.
 */
package io.perigee.broker.delivery.keys;
