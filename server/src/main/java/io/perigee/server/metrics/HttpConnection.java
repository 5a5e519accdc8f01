package io.perigee.server.metrics;

import io.perigee.transport.tcp.TcpConnection;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * One request and its answer, on a blocking socket. One thread serves it; any thread may close it.
 */
final class HttpConnection implements AutoCloseable
{
    static final int MAX_HEAD_LENGTH = 32 * 1024;

    private static final int BUFFER_LENGTH = 64 * 1024;
    private static final String END_OF_LINE = "\r\n";

    private final TcpConnection socket;
    private HttpRequest request;
    private OutputStream out;
    private volatile long writeStartNs;
    private volatile boolean isWriting;

    HttpConnection(final TcpConnection socket)
    {
        this.socket = socket;
    }

    /**
     * Read the head of the request.
     *
     * @return null if it is not HTTP.
     * @throws IOException if it is too long, too late, or not finished.
     */
    HttpRequest read() throws IOException
    {
        final StringBuilder head = new StringBuilder();
        int lineEnds = 0;
        while (lineEnds < 2)
        {
            final int next = socket.in().read();
            if (next < 0 || head.length() >= MAX_HEAD_LENGTH)
            {
                throw new IOException("the request has no end");
            }
            head.append((char)next);
            lineEnds = '\n' == next ? lineEnds + 1 : '\r' == next ? lineEnds : 0;
        }

        socket.endDeadline();
        out = new BufferedOutputStream(socket.out(), BUFFER_LENGTH);
        request = HttpRequest.parse(head.toString());
        return request;
    }

    /** @param status code and reason. */
    void answer(final String status, final String sentence) throws IOException
    {
        final byte[] body = (sentence + "\n").getBytes(StandardCharsets.UTF_8);
        writeHead(status, "text/plain; charset=utf-8", "Content-Length: " + body.length + END_OF_LINE);
        if (null == request || !request.isHead())
        {
            out.write(body);
        }
        out.flush();
    }

    /** Start an answer of unknown length. Without {@link #endChunks()} the client sees that it is incomplete. */
    void startChunks(final String status, final String contentType) throws IOException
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

    private void writeHead(final String status, final String contentType, final String lengthHeader) throws IOException
    {
        writeText(String.join(END_OF_LINE, "HTTP/1.1 " + status, "Content-Type: " + contentType, "Allow: GET, HEAD",
            "Connection: close", lengthHeader + END_OF_LINE));
    }

    private void writeText(final String text) throws IOException
    {
        out.write(text.getBytes(StandardCharsets.US_ASCII));
    }
}
