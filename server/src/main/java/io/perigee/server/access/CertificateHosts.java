package io.perigee.server.access;

import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import io.perigee.settings.TypedText;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The hosts in a certificate. Only clients of HTTPS check them.
 */
final class CertificateHosts
{
    private static final int MAX_COUNT = 32;
    private static final int MAX_LENGTH = 253;
    /** Keeps a certificate within the length that credentials allow. */
    private static final int MAX_TOTAL_LENGTH = 2500;
    private static final String LABEL = "[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?";
    private static final String OCTET = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
    private static final Pattern NAME = Pattern.compile("(?![\\d.]+$)" + LABEL + "(\\." + LABEL + ")*");
    private static final Pattern IPV4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");

    private CertificateHosts()
    {
    }

    /** The hosts and loopback as alternative names for keytool, each after a comma. */
    static String alternativeNames(final List<String> hosts)
    {
        if (hosts.size() > MAX_COUNT)
        {
            throw new CommandException(
                ErrorCode.COMMAND_INVALID, "a certificate has up to " + MAX_COUNT + " hosts, not " + hosts.size());
        }
        if (hosts.stream().mapToInt(String::length).sum() > MAX_TOTAL_LENGTH)
        {
            throw new CommandException(ErrorCode.COMMAND_INVALID,
                "the hosts of a certificate have up to " + MAX_TOTAL_LENGTH + " characters together");
        }
        return Stream.concat(hosts.stream(), Stream.of("localhost", "127.0.0.1"))
            .map(TypedText::strip).distinct().map(CertificateHosts::alternativeName).collect(Collectors.joining());
    }

    private static String alternativeName(final String host)
    {
        if (IPV4.matcher(host).matches() || isIpv6(host))
        {
            return ",ip:" + host;
        }
        if (host.length() > MAX_LENGTH || !NAME.matcher(host).matches())
        {
            throw new CommandException(ErrorCode.COMMAND_INVALID, "'" + host + "' is no host name or IP address",
                "Write it without a port, brackets or a wildcard.");
        }
        return ",dns:" + host;
    }

    private static boolean isIpv6(final String host)
    {
        try
        {
            return host.matches("[\\p{XDigit}:]+") && null != new URI("//[" + host + "]").getHost();
        }
        catch (final URISyntaxException ex)
        {
            return false;
        }
    }
}
