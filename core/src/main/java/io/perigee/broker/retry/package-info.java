/**
 * Messages that a group has failed on: they are taken back, wait, and are delivered again or become dead letters.
 */
package io.perigee.broker.retry;
