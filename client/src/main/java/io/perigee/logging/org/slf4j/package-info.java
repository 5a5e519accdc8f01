/**
 * The logger that RocketMQ's example programs use, on top of {@link System.Logger}.
 */
package io.perigee.logging.org.slf4j;
