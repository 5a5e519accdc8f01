package io.perigee.server.metrics;

import com.sun.net.httpserver.Headers;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The head of a request.
 *
 * @param method    in capitals.
 * @param path      without the query.
 * @param query     not decoded; null if there is none.
 * @param headers   whose names match in any case.
 * @param isChunked whether the client reads chunks, as from HTTP/1.1 on.
 */
public record HttpRequest(String method, String path, String query, Headers headers, boolean isChunked)
{
    private static final Pattern REQUEST_LINE =
        Pattern.compile("([A-Z]++) (?:https?://[^/ ]++)?(/[^? \\p{Cc}]*+)(?:\\?(\\S*+))? HTTP/1\\.([01])");
    private static final Pattern HEADER = Pattern.compile("([\\w-]++):(.*)", Pattern.DOTALL);

    /** Safe for arbitrary input: returns null if it is no request of HTTP/1. */
    static HttpRequest parse(final String head)
    {
        final Matcher line = REQUEST_LINE.matcher(head.lines().findFirst().orElse(""));
        if (!line.matches())
        {
            return null;
        }

        final Headers headers = new Headers();
        head.lines().skip(1).map(HEADER::matcher).filter(Matcher::matches)
            .forEach((header) -> headers.add(header.group(1), header.group(2).strip()));
        return new HttpRequest(line.group(1), line.group(2), line.group(3), headers, "1".equals(line.group(4)));
    }

    boolean isHead()
    {
        return "HEAD".equals(method);
    }
}
