package io.perigee.server.command.console;

import com.sun.net.httpserver.Headers;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.metrics.HttpListener;
import io.perigee.server.terminal.CommandException;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Rejects requests that another web site has caused in the operator's browser, and the changes of a read-only
 * console.
 */
final class AccessRules
{
    private static final Pattern ORIGIN = Pattern.compile("https?://(?<host>(?<name>.+?)(:\\d+)?)");

    private final String bindHost;
    private final Set<String> hostNames = new HashSet<>();
    private final boolean areWritesAllowed;

    AccessRules(final String bindHost, final List<String> furtherNames, final boolean areWritesAllowed)
    {
        this.bindHost = bindHost;
        furtherNames.forEach((name) -> hostNames.add(name.toLowerCase(Locale.ROOT)));
        this.areWritesAllowed = areWritesAllowed;
    }

    void checkHost(final Headers request)
    {
        final String name = HttpListener.hostName(request);
        if (!bindHost.equalsIgnoreCase(name) && !hostNames.contains(name) && !HttpListener.isDirect(name))
        {
            throw denied("the console does not answer to the host name '" + name + "'",
                "Use its IP address, or start it with --host NAME.");
        }
    }

    /**
     * Browsers name the origin of a request, and pages cannot change that. Other programs name none. Only with HTTPS
     * or localhost do browsers also report whether it is the page's own, which holds whatever Host a proxy sends.
     */
    void checkOrigin(final Headers request)
    {
        final String site = request.getFirst("Sec-Fetch-Site");
        if (!"same-origin".equals(site) && (null != site && !"none".equals(site) || !hasOwnOrigin(request)))
        {
            throw denied("the request comes from another site", "Open the console itself. If a proxy changes the " +
                "Host header, start the console with --host NAME, the name in the browser's address.");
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

    private boolean hasOwnOrigin(final Headers request)
    {
        final String origin = request.getFirst("Origin");
        if (null == origin)
        {
            return true;
        }

        final Matcher parts = ORIGIN.matcher(origin.toLowerCase(Locale.ROOT));
        return parts.matches() &&
            (parts.group("host").equalsIgnoreCase(request.getFirst("Host")) || hostNames.contains(parts.group("name")));
    }

    private static CommandException denied(final String sentence, final String hint)
    {
        return new CommandException(ErrorCode.NOT_AUTHORIZED, sentence, hint);
    }
}
