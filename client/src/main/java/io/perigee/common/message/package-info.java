/**
 * Messages as an application sees them, with the names and signatures of the Java client of RocketMQ.
 */
package io.perigee.common.message;
