package io.perigee.server;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Principal;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.Terminal;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.Comparator;

/**
 * The refusals of a server that has no credentials, and whose operator has not chosen to do without them. Each names
 * the commands for both ways to start it.
 */
public final class Exposure
{
    private Exposure()
    {
    }

    /**
     * Reject an address that other hosts can reach.
     *
     * @param address null if its host is unknown, so that no server can listen there.
     * @param subject that would listen, such as "the broker".
     * @param kind    of the credentials that it needs.
     * @param name    for those credentials.
     */
    public static void requireLoopback(
        final InetAddress address, final String subject, final Principal.Kind kind, final String name)
    {
        requireLoopback(address, subject, kind, name, "");
    }

    /**
     * @param options that the server needs in both cases, each after a space.
     */
    static void requireLoopback(
        final InetAddress address,
        final String subject,
        final Principal.Kind kind,
        final String name,
        final String options)
    {
        if (null != address && !address.isLoopbackAddress())
        {
            throw new CommandException(ErrorCode.BIND_NOT_SECURED,
                subject + " would listen on " + address.getHostAddress() + " without credentials",
                "To secure it (docs/access.md), run '" + Terminal.COMMAND + " access init' once, then\n" +
                issue(kind, name, options) +
                "To run it unprotected in a trusted network, add --security off" + options + ".");
        }
    }

    /** The option that a broker on all addresses needs, with the first address that other hosts may reach. */
    static String advertiseOption()
    {
        try
        {
            return " --advertise " + NetworkInterface.networkInterfaces()
                .sorted(Comparator.comparingInt(NetworkInterface::getIndex)).flatMap(NetworkInterface::inetAddresses)
                .filter((own) -> own instanceof Inet4Address && !own.isLoopbackAddress() && !own.isLinkLocalAddress())
                .findFirst().orElse(InetAddress.getLoopbackAddress()).getHostAddress();
        }
        catch (final SocketException ignore)
        {
            return " --advertise HOST";
        }
    }

    static CommandException ofSecuredDirectory(final Path directory, final String brokerName)
    {
        return new CommandException(ErrorCode.DIRECTORY_SECURED,
            "the data in " + directory + " is under access control, but the broker has no credentials",
            "Name its file with --credentials. If that is lost, run in the directory of the authority\n" +
            issue(Principal.Kind.BROKER, brokerName, "") + "To serve the data to every client, add --security off.");
    }

    private static String issue(final Principal.Kind kind, final String name, final String options)
    {
        return "'" + Terminal.COMMAND + " access issue " + kind + " " + name + " --out " + name +
            ".pem', and add --credentials " + name + ".pem" + options + ".\n";
    }
}
