/**
 * The import from RocketMQ. {@code ExportFile} and {@code AclFile} read its files. {@code BrokerImport} and
 * {@code AccessImport} compare them with the present state and fill a {@code Plan}, which makes all changes or none.
 */
package io.perigee.server.command.rocketmq;
