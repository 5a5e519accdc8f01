package io.perigee.client.producer;

/**
 * The status of a message that a broker has accepted. Any status but {@link #SEND_OK} means that the message is stored,
 * but not as safely as it should be. The statuses {@code FLUSH_DISK_TIMEOUT} and {@code FLUSH_SLAVE_TIMEOUT} never
 * occur; they exist only for programs written for RocketMQ.
 */
public enum SendStatus
{
    /** The message is stored as safely as the broker promises. */
    SEND_OK,
    /** The message is stored, but the disk did not confirm in time. */
    FLUSH_DISK_TIMEOUT,
    /** The message is stored, but the slave did not confirm in time. */
    FLUSH_SLAVE_TIMEOUT,
    /** The message is stored by the master, and invisible until enough slaves have it. */
    SLAVE_NOT_AVAILABLE
}
