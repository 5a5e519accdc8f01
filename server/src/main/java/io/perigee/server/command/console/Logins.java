package io.perigee.server.command.console;

import com.sun.net.httpserver.Headers;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import org.agrona.concurrent.EpochClock;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;

/**
 * The sessions of browsers that have presented the token. A request needs both secrets of a session: its cookie, which
 * scripts cannot read, and its key in a header, because browsers send a cookie to all ports of a host. Thread-safe.
 */
final class Logins
{
    static final String KEY_HEADER = "Perigee-Session";
    static final int MAX_SESSIONS = 64;
    static final Duration LIFETIME = Duration.ofHours(12);

    private record Session(Secret cookie, Secret key, long endMs)
    {
    }

    private final Deque<Session> sessions = new ArrayDeque<>();
    private final Secret token;
    private final String cookiePrefix;
    private final String cookieAttributes;
    private final EpochClock clock;

    /** @param port keeps the cookies of several consoles of a host apart. */
    Logins(final Secret token, final int port, final boolean isHttps, final EpochClock clock)
    {
        this.token = token;
        this.cookiePrefix = (isHttps ? "__Host-" : "") + "perigee-" + port + "=";
        // Without a path, the cookie has that of the request, with the prefix of a proxy. __Host- needs the root.
        this.cookieAttributes = (isHttps ? "; Path=/; Secure" : "") + "; HttpOnly; SameSite=Strict";
        this.clock = clock;
    }

    synchronized void check(final Headers request)
    {
        if (sessions.stream().noneMatch((session) -> belongsTo(request, session)))
        {
            checkToken(request);
        }
    }

    /** Returns the key of a new session, which may replace the oldest one. */
    synchronized String logIn(final Headers request, final Headers response)
    {
        checkToken(request);
        if (sessions.size() >= MAX_SESSIONS)
        {
            sessions.remove();
        }
        final Session session = new Session(Secret.random(), Secret.random(), clock.time() + LIFETIME.toMillis());
        sessions.add(session);
        setCookie(response, session.cookie.text(), LIFETIME);
        return session.key.text();
    }

    synchronized void logOut(final Headers request, final Headers response)
    {
        sessions.removeIf((session) -> belongsTo(request, session));
        setCookie(response, "", Duration.ZERO);
    }

    private void checkToken(final Headers request)
    {
        if (!token.isBearerOf(request))
        {
            throw new LoginRequired(request.containsKey("Authorization"));
        }
    }

    private boolean belongsTo(final Headers request, final Session session)
    {
        return clock.time() < session.endMs && session.key.matches("", request.getFirst(KEY_HEADER)) &&
            request.getOrDefault("Cookie", List.of()).stream().flatMap((line) -> Stream.of(line.split(";")))
            .anyMatch((cookie) -> session.cookie.matches(cookiePrefix, cookie.strip()));
    }

    private void setCookie(final Headers response, final String value, final Duration age)
    {
        response.set("Set-Cookie", cookiePrefix + value + "; Max-Age=" + age.toSeconds() + cookieAttributes);
    }

    /** A request has neither a session nor the token. Unlike a broker's refusal, it leads to the login page. */
    static final class LoginRequired extends RuntimeException
    {
        private static final long serialVersionUID = 1L;

        private LoginRequired(final boolean hasToken)
        {
            super(hasToken ? "the token is not correct" : "the console needs a login");
        }

        CommandException failure()
        {
            return new CommandException(ErrorCode.NOT_AUTHORIZED, getMessage(),
                "Open the link that the console has printed, or send its token as 'Authorization: Bearer TOKEN'.");
        }
    }
}
