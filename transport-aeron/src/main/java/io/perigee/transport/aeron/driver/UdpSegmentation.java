package io.perigee.transport.aeron.driver;

/**
 * Whether a media driver moves many datagrams in one system call.
 */
public enum UdpSegmentation
{
    /** Where the kernel, the JDK and the path allow it. */
    AUTO,
    OFF
}
