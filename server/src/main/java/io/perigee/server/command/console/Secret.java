package io.perigee.server.command.console;

import com.sun.net.httpserver.Headers;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;

/**
 * A text that is compared in constant time.
 *
 * @param text is never logged.
 */
record Secret(String text)
{
    private static final int LENGTH_BYTES = 16;
    private static final SecureRandom RANDOM = new SecureRandom();

    static Secret random()
    {
        final byte[] bytes = new byte[LENGTH_BYTES];
        RANDOM.nextBytes(bytes);
        return new Secret(HexFormat.of().formatHex(bytes));
    }

    /** Whether the value of a header is this secret after a prefix; it is null if the header is missing. */
    boolean matches(final String prefix, final String given)
    {
        return null != given && MessageDigest.isEqual(
            given.getBytes(StandardCharsets.UTF_8), (prefix + text).getBytes(StandardCharsets.UTF_8));
    }

    boolean isBearerOf(final Headers request)
    {
        return matches("Bearer ", request.getFirst("Authorization"));
    }

    @Override
    public String toString()
    {
        return "***";
    }
}
