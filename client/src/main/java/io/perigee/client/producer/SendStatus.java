package io.perigee.client.producer;

/**
 * What became of a message that a broker accepted. Anything but {@link #SEND_OK} means that it is stored, but not as
 * safely as it should be. The two timeouts exist for programs that were written for RocketMQ, and never occur.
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
