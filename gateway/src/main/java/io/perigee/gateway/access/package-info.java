/**
 * Maps RocketMQ's signatures and TLS to the users and the policy of the brokers.
 */
package io.perigee.gateway.access;
