package io.perigee.server.command.console;

import com.sun.net.httpserver.Headers;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.metrics.HttpListener;
import io.perigee.server.terminal.CommandException;

import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Rejects requests that another web site has caused in the operator's browser, and changes without the token.
 */
final class AccessRules
{
    private static final int TOKEN_LENGTH = 16;

    private final Set<String> hostNames = new HashSet<>();
    private final String token;

    AccessRules(final String bindHost, final List<String> furtherNames, final boolean areWritesAllowed)
    {
        hostNames.add(bindHost.toLowerCase(Locale.ROOT));
        furtherNames.forEach((name) -> hostNames.add(name.toLowerCase(Locale.ROOT)));
        token = areWritesAllowed ? newToken() : null;
    }

    /** Null if the console is read-only. */
    String token()
    {
        return token;
    }

    void checkHost(final Headers request)
    {
        final String name = HttpListener.hostName(request);
        if (!hostNames.contains(name) && !HttpListener.isDirect(name))
        {
            throw denied("the console does not answer to the host name '" + name + "'",
                "Use its IP address, or start it with --host NAME.");
        }
    }

    /** Browsers name the origin of a request, and pages cannot change that. Other programs name none. */
    void checkOrigin(final Headers request)
    {
        final String origin = request.getFirst("Origin");
        final String site = request.getFirst("Sec-Fetch-Site");
        final boolean isOwnOrigin = null == origin ||
            origin.equalsIgnoreCase("http://" + host(request)) || origin.equalsIgnoreCase("https://" + host(request));
        if (!isOwnOrigin || null != site && !"same-origin".equals(site) && !"none".equals(site))
        {
            throw denied("the request comes from another site", "Open the console itself.");
        }
    }

    void checkWrite(final Headers request)
    {
        if (null == token)
        {
            throw denied("the console is read-only", "Start it with --allow-writes.");
        }
        if (!mayWrite(request))
        {
            throw denied("a change needs the token of the console", "Open the link that it printed at its start.");
        }
    }

    boolean mayWrite(final Headers request)
    {
        final String given = request.getFirst("Authorization");

        return null != token && null != given &&
            MessageDigest.isEqual(("Bearer " + token).getBytes(UTF_8), given.getBytes(UTF_8));
    }

    private static String host(final Headers request)
    {
        final String host = request.getFirst("Host");

        return null == host ? "" : host.toLowerCase(Locale.ROOT);
    }

    private static String newToken()
    {
        final byte[] bytes = new byte[TOKEN_LENGTH];
        new SecureRandom().nextBytes(bytes);

        return HexFormat.of().formatHex(bytes);
    }

    private static CommandException denied(final String sentence, final String hint)
    {
        return new CommandException(ErrorCode.NOT_AUTHORIZED, sentence, hint);
    }
}
