package io.perigee.server;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

class FreePortsTest
{
    private static final String HOST = "127.0.0.1";

    /** So many searches go once round the range of a fork. */
    @Test
    void shouldPassOverAPortOfTcp() throws IOException
    {
        try (ServerSocket taken = new ServerSocket(FreePorts.find(HOST, 1), 1, InetAddress.getByName(HOST)))
        {
            for (int i = 0; i < 1_000; i++)
            {
                assertNotEquals(taken.getLocalPort(), FreePorts.find(HOST, 1));
            }
        }
    }
}
