/**
 * Requests to all brokers of a topic or cluster, which the verbs and the web console share.
 */
package io.perigee.server.command.admin;
