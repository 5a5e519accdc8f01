package io.perigee.transport.aeron;

import io.perigee.transport.ClientLink;
import io.perigee.transport.Lane;
import org.agrona.concurrent.CachedNanoClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertFalse;

/** A client that polls once a second cannot spend a poll on each step of a link's handshake. */
@Tag("system")
class RarePollsSystemTest
{
    @ParameterizedTest
    @EnumSource(names = {"IPC", "UDP"})
    void shouldConnectBetweenTwoPolls(final ChannelPreference channel)
    {
        final CachedNanoClock clock = new CachedNanoClock();
        try (TransportPair pair = new TransportPair(channel))
        {
            pair.clientContext.nanoClock(clock);
            pair.serverContext.nanoClock(() -> 0);
            final ClientLink link = pair.launch().client.connect(pair.server.address(), Lane.REQUEST);
            pair.await("the first step", () -> link.poll(TransportPair.IGNORE, 1) > 0);

            clock.advance(TimeUnit.SECONDS.toNanos(1));
            pair.await("the link at the server", () ->
            {
                pair.pollServer();
                return !pair.recorder.opened.isEmpty();
            });

            pair.await("the link at the client", () ->
            {
                link.poll(TransportPair.IGNORE, 1);
                assertFalse(link.isClosed(), link::explanation);
                return link.isConnected();
            });
        }
    }
}
