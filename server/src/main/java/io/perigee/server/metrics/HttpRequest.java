package io.perigee.server.metrics;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What {@link HttpEndpoint} needs of the head of a request.
 *
 * @param method    in capitals.
 * @param path      without the query.
 * @param host      the header {@code Host}; null if there is none.
 * @param isChunked whether the client reads chunks, as from HTTP/1.1 on.
 */
record HttpRequest(String method, String path, String host, boolean isChunked)
{
    private static final Pattern REQUEST_LINE =
        Pattern.compile("([A-Z]++) (?:https?://[^/ ]++)?(/[^? ]*+)\\S*+ HTTP/1\\.([01])");
    private static final String HOST = "host:";

    /** Safe for arbitrary input: returns null if it is no request of HTTP/1. */
    static HttpRequest parse(final String head)
    {
        final Matcher line = REQUEST_LINE.matcher(head.lines().findFirst().orElse(""));
        if (!line.matches())
        {
            return null;
        }

        final String host = head.lines().filter((header) -> header.regionMatches(true, 0, HOST, 0, HOST.length()))
            .map((header) -> header.substring(HOST.length()).strip()).findFirst().orElse(null);
        return new HttpRequest(line.group(1), line.group(2), host, "1".equals(line.group(3)));
    }

    boolean isHead()
    {
        return "HEAD".equals(method);
    }
}
