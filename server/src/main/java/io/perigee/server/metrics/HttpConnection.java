package io.perigee.server.metrics;

import com.sun.net.httpserver.Headers;
import io.perigee.transport.tcp.TcpConnection;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

import static java.net.HttpURLConnection.HTTP_BAD_REQUEST;
import static java.net.HttpURLConnection.HTTP_REQ_TOO_LONG;

/**
 * One request and its answer, on a blocking socket. One thread serves it; any thread may close it.
 */
public final class HttpConnection implements AutoCloseable
{
    static final int MAX_HEAD_LENGTH = 32 * 1024;

    private static final int BUFFER_LENGTH = 64 * 1024;
    private static final int HTTP_HEADERS_TOO_LARGE = 431;
    private static final String END_OF_LINE = "\r\n";

    private final TcpConnection socket;
    private final Headers answerHeaders = new Headers();
    private HttpRequest request;
    private OutputStream out;
    private volatile long writeStartNs;
    private volatile boolean isWriting;

    public HttpConnection(final TcpConnection socket)
    {
        this.socket = socket;
    }

    /**
     * Read the head of the request.
     *
     * @throws InvalidRequest if it is too long, or not HTTP.
     * @throws IOException    if it is too late, or not finished.
     */
    public HttpRequest read() throws IOException, InvalidRequest
    {
        final StringBuilder head = new StringBuilder();
        int lineEnds = 0;
        while (lineEnds < 2)
        {
            if (head.length() >= MAX_HEAD_LENGTH)
            {
                throw new InvalidRequest(head.indexOf("\n") < 0 ? HTTP_REQ_TOO_LONG : HTTP_HEADERS_TOO_LARGE,
                    "the URL and the headers of a request may have " + MAX_HEAD_LENGTH + " bytes together");
            }
            final int next = socket.in().read();
            if (next < 0)
            {
                throw new IOException("the request has no end");
            }
            head.append((char)next);
            lineEnds = '\n' == next ? lineEnds + 1 : '\r' == next ? lineEnds : 0;
        }

        request = HttpRequest.parse(head.toString());
        if (null == request)
        {
            throw new InvalidRequest(HTTP_BAD_REQUEST, "this server speaks HTTP/1.1");
        }
        socket.endDeadline();
        return request;
    }

    /** Further headers can be set here until the answer starts. */
    public Headers answerHeaders()
    {
        return answerHeaders;
    }

    public void answer(final int status, final String contentType, final byte[] body) throws IOException
    {
        writeHead(status, contentType, "Content-Length: " + body.length + END_OF_LINE);
        if (null == request || !request.isHead())
        {
            out.write(body);
        }
        out.flush();
    }

    void answer(final int status, final String sentence) throws IOException
    {
        answer(status, "text/plain; charset=utf-8", (sentence + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** Start an answer of unknown length. Without {@link #endChunks()} the client sees that it is incomplete. */
    void startChunks(final int status, final String contentType) throws IOException
    {
        writeHead(status, contentType, request.isChunked() ? "Transfer-Encoding: chunked" + END_OF_LINE : "");
    }

    void writeChunk(final byte[] bytes, final int offset, final int length) throws IOException
    {
        if (length > 0)
        {
            chunk(bytes, offset, length);
        }
    }

    void endChunks() throws IOException
    {
        chunk(new byte[0], 0, 0);
    }

    /** How long the current write has waited for the client to read; 0 if there is none. Any thread. */
    long blockedNs()
    {
        return isWriting ? System.nanoTime() - writeStartNs : 0;
    }

    @Override
    public void close()
    {
        socket.close();
    }

    private void chunk(final byte[] bytes, final int offset, final int length) throws IOException
    {
        writeStartNs = System.nanoTime();
        isWriting = true;
        writeText(request.isChunked() ? Integer.toHexString(length) + END_OF_LINE : "");
        out.write(bytes, offset, length);
        writeText(request.isChunked() ? END_OF_LINE : "");
        out.flush();
        isWriting = false;
    }

    private void writeHead(final int status, final String contentType, final String lengthHeader) throws IOException
    {
        out = new BufferedOutputStream(socket.out(), BUFFER_LENGTH);
        writeText("HTTP/1.1 " + status + " " + reason(status) + END_OF_LINE);
        for (final String name : answerHeaders.keySet())
        {
            writeText(name + ": " + answerHeaders.getFirst(name) + END_OF_LINE);
        }
        writeText(
            String.join(END_OF_LINE, "Content-Type: " + contentType, "Connection: close", lengthHeader + END_OF_LINE));
    }

    private void writeText(final String text) throws IOException
    {
        out.write(text.getBytes(StandardCharsets.US_ASCII));
    }

    private static String reason(final int status)
    {
        return switch (status)
        {
            case 200 -> "OK";
            case 400 -> "Bad Request";
            case 401 -> "Unauthorized";
            case 403 -> "Forbidden";
            case 404 -> "Not Found";
            case 405 -> "Method Not Allowed";
            case 409 -> "Conflict";
            case 414 -> "URI Too Long";
            case 431 -> "Request Header Fields Too Large";
            case 500 -> "Internal Server Error";
            case 503 -> "Service Unavailable";
            default -> "";
        };
    }

    /** A request that cannot be read, with the status and the sentence for its answer. */
    public static final class InvalidRequest extends Exception
    {
        private static final long serialVersionUID = 1L;

        private final int status;

        private InvalidRequest(final int status, final String sentence)
        {
            super(sentence);
            this.status = status;
        }

        public int status()
        {
            return status;
        }
    }
}
