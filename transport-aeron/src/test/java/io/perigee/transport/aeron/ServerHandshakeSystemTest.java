package io.perigee.transport.aeron;

import io.aeron.Image;
import io.aeron.Subscription;
import io.perigee.transport.ClientLink;
import io.perigee.transport.Lane;
import io.perigee.transport.aeron.driver.Limits;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static io.perigee.transport.aeron.AeronServerContext.BIND_HOST;
import static io.perigee.transport.aeron.AeronServerContext.CONTROL_PORT;
import static io.perigee.transport.aeron.AeronServerContext.HANDSHAKE_TIMEOUT;
import static io.perigee.transport.aeron.AeronServerContext.REQUEST_PORT;
import static org.junit.jupiter.api.Assertions.assertFalse;

/** The test takes the place of the acceptor, so that it sets the time of each step. */
@Tag("system")
@Timeout(60)
class ServerHandshakeSystemTest
{
    @Test
    void shouldKeepAConnectedClientWhileTheServerPreallocatesMemory()
    {
        try (TransportPair pair = new TransportPair(ChannelPreference.UDP))
        {
            final AeronServerContext context = pair.serverContext.nanoClock(() -> 0);
            pair.server = AeronServerTransport.launch(context);
            pair.client = AeronClientTransport.launch(pair.clientContext);
            try (AeronConnection connection =
                new AeronConnection(pair.server.driverDirectory(), false, true, (throwable) -> {}, () -> {}))
            {
                final Subscription requests = connection.aeron().addSubscription(
                    Channels.serverRequests(
                        Media.UDP, context.get(BIND_HOST), context.get(REQUEST_PORT), context.get(CONTROL_PORT)),
                    Channels.requestStreamId(Media.UDP, Lane.REQUEST, context.get(REQUEST_PORT)));
                final ClientLink client = pair.client.connect(pair.server.address(), Lane.REQUEST);
                pair.await("a stream", () -> 0 == client.poll(TransportPair.IGNORE, 1) && !requests.hasNoImages());
                final AeronServerLink link = newLink(connection, context, requests.imageAtIndex(0));
                final long lateNs = context.get(HANDSHAKE_TIMEOUT) + 1;

                pair.await("the end of the handshake", () ->
                    link.handshake(link.isClientConnected() ? lateNs : 0) || link.isClosed());

                assertFalse(link.isClosed());
            }
        }
    }

    private static AeronServerLink newLink(
        final AeronConnection connection, final AeronServerContext context, final Image image)
    {
        final String channel = Channels.serverResponses(Media.UDP, context.get(BIND_HOST), context.get(CONTROL_PORT))
            .responseCorrelationId(image.correlationId())
            .termLength(Limits.MIN_TERM_LENGTH)
            .build();
        return new AeronServerLink(connection, context, new ClientStreams(context), Media.UDP, image, channel,
            Channels.responseStreamId(Media.UDP, Lane.REQUEST, context.get(REQUEST_PORT)), () -> {});
    }
}
