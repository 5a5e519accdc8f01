/**
 * The web console: a page, and the HTTP interface that it reads.
 * <p>
 * A {@code BrokerSampler} for each broker and one {@code ClusterSampler} produce a {@code ClusterSample} each second.
 * Lists and plots read only that. Details of one topic or group, and messages, are requested from the brokers when a
 * page shows them, with the code of the other verbs.
 */
package io.perigee.server.command.console;
