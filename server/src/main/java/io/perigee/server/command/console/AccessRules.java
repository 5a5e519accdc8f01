package io.perigee.server.command.console;

import com.sun.net.httpserver.Headers;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.metrics.HttpListener;
import io.perigee.server.terminal.CommandException;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Rejects requests that another web site has caused in the operator's browser, and the changes of a read-only
 * console.
 */
final class AccessRules
{
    private final Set<String> hostNames = new HashSet<>();
    private final boolean areWritesAllowed;

    AccessRules(final String bindHost, final List<String> furtherNames, final boolean areWritesAllowed)
    {
        hostNames.add(bindHost.toLowerCase(Locale.ROOT));
        furtherNames.forEach((name) -> hostNames.add(name.toLowerCase(Locale.ROOT)));
        this.areWritesAllowed = areWritesAllowed;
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

    void checkWrite()
    {
        if (!areWritesAllowed)
        {
            throw denied("the console is read-only", "Start it with --allow-writes.");
        }
    }

    boolean areWritesAllowed()
    {
        return areWritesAllowed;
    }

    private static String host(final Headers request)
    {
        final String host = request.getFirst("Host");

        return null == host ? "" : host.toLowerCase(Locale.ROOT);
    }

    private static CommandException denied(final String sentence, final String hint)
    {
        return new CommandException(ErrorCode.NOT_AUTHORIZED, sentence, hint);
    }
}
