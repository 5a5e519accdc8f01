package io.perigee.client.internal.classic.message;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * The address of this host in client ids and message ids. It does not depend on the order in which interfaces are
 * listed, and stays when a bridge or a tunnel is added.
 */
public final class HostAddress
{
    /**
     * An address of an interface that is up.
     *
     * @param address     one of the interface's.
     * @param isAuxiliary whether the interface is a bridge, a tunnel or an alias.
     * @param isDevice    whether it has hardware.
     * @param index       of the interface; higher for later ones.
     */
    record Candidate(InetAddress address, boolean isAuxiliary, boolean isDevice, int index)
    {
    }

    private static final InetAddress ADDRESS = choose(candidates());

    private HostAddress()
    {
    }

    /** The address as text; IPv6 only if the host has no ordinary interface with IPv4. */
    public static String text()
    {
        return null == ADDRESS ? "127.0.0.1" : ADDRESS.getHostAddress().replaceFirst("%.*", "");
    }

    /** Four bytes; those of the loopback address if the address is not one of IPv4. */
    public static byte[] ipv4()
    {
        return ADDRESS instanceof Inet4Address ? ADDRESS.getAddress() : new byte[] {127, 0, 0, 1};
    }

    /** Returns null if no address identifies the host. */
    static InetAddress choose(final List<Candidate> candidates)
    {
        return candidates.stream()
            .filter((candidate) -> !candidate.address.isLoopbackAddress() && !candidate.address.isLinkLocalAddress())
            .min(Comparator.comparing(Candidate::isAuxiliary)
                .thenComparing((candidate) -> !(candidate.address instanceof Inet4Address))
                .thenComparing((candidate) -> !candidate.isDevice)
                .thenComparingInt(Candidate::index)
                .thenComparing((candidate) -> candidate.address.getAddress(), Arrays::compareUnsigned))
            .map(Candidate::address).orElse(null);
    }

    private static List<Candidate> candidates()
    {
        final List<Candidate> candidates = new ArrayList<>();
        try
        {
            Collections.list(NetworkInterface.getNetworkInterfaces()).forEach((network) -> add(network, candidates));
            return candidates;
        }
        catch (final SocketException ex)
        {
            return List.of(); // such a host still needs ids
        }
    }

    private static void add(final NetworkInterface network, final List<Candidate> candidates)
    {
        try
        {
            if (network.isUp())
            {
                final Path details = Path.of("/sys/class/net", network.getName());
                final boolean isAuxiliary = network.isVirtual() || network.isPointToPoint() || network.isLoopback() ||
                    Files.exists(details.resolve("bridge"));
                final boolean isDevice = Files.exists(details.resolve("device"));
                network.inetAddresses().forEach((address) ->
                    candidates.add(new Candidate(address, isAuxiliary, isDevice, network.getIndex())));
            }
        }
        catch (final SocketException ignored)
        {
            // The interface was removed meanwhile.
        }
    }
}
