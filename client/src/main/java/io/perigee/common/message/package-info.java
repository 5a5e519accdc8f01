/**
 * Messages as an application sees them, with the names and signatures of the Java client of RocketMQ.
 * <p>
 * Features that are not supported yet are missing instead of being ignored: transactions and
 * request-reply. An application that uses them does not compile against this version.
 */
package io.perigee.common.message;
