package io.perigee.transport.aeron;

import io.perigee.transport.ClientLink;
import io.perigee.transport.Lane;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
class ConnectTurnsSystemTest
{
    @Test
    void shouldOpenManyLinksInSharedMemoryInTurns()
    {
        try (TransportPair pair = new TransportPair(ChannelPreference.IPC))
        {
            pair.clientContext.nanoClock(() -> 0);
            pair.serverContext.nanoClock(() -> 0);
            pair.launch();
            pair.connect(Lane.REQUEST);
            final List<ClientLink> links =
                Stream.generate(() -> pair.client.connect(pair.server.address(), Lane.REQUEST))
                .limit(ConnectTurns.MAX_TURNS + 1).toList();
            links.forEach((link) -> link.poll(TransportPair.IGNORE, 1));
            assertTrue(links.get(ConnectTurns.MAX_TURNS).isProgressing(), "the last link waits for its turn");

            pair.await("all links", () ->
            {
                links.forEach((link) -> link.poll(TransportPair.IGNORE, 1));
                pair.pollServer();
                return links.stream().allMatch(ClientLink::isConnected);
            });
        }
    }
}
