/**
 * Log shipping: a slave opens a fetch once, and its master streams the bytes of its log within the slave's credit.
 */
package io.perigee.broker.replication;
