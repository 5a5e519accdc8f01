package io.perigee.server.command.message;

import java.io.IOException;

/**
 * Reads the messages of a stream in one format.
 */
public interface MessageInput
{
    /**
     * Read the next message. Blocks.
     *
     * @return null at the end.
     * @throws IOException also if the input is not valid, with a sentence that names the line.
     */
    InputMessage next() throws IOException;
}
