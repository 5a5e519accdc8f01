/**
 * Lets the state of a service outlast retention. That state is its newest snapshot and the inputs that it has applied
 * since. Every replica keeps the log from there on, and the leader copies both to the end of the log when retention
 * wants that part. Inputs that the service has not applied expire like any unread message.
 * <p>
 * The copies are ordinary messages of the service's topics, so replicas, backups and relays need no table for them.
 */
package io.perigee.broker.service;
