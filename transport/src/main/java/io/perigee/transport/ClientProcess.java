package io.perigee.transport;

/**
 * The process of a client, as it presents itself to brokers.
 *
 * @param hostName  empty if unknown.
 * @param processId 0 if unknown.
 * @param version   of Perigee; empty if unknown.
 */
public record ClientProcess(String hostName, long processId, String version)
{
    /** A simulated process has this one, so that its frames are equal on all machines. */
    public static final ClientProcess UNKNOWN = new ClientProcess("", 0, "");
}
