/**
 * The table of idempotent producers and their last sends.
 */
package io.perigee.broker.producer;
