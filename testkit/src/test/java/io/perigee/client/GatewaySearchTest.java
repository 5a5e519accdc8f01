package io.perigee.client;

import io.perigee.gateway.session.GroupSession;
import io.perigee.gateway.session.QueueName;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageQueryReplyEncoder;
import org.junit.jupiter.api.Test;

import java.util.concurrent.CompletableFuture;

import static org.junit.jupiter.api.Assertions.assertEquals;

class GatewaySearchTest extends ClientFixture
{
    @Test
    void shouldRetrySearchByTimeWhileQueueIsNotReady()
    {
        final GroupSession session = new GroupSession(client().context(), "b0", () -> {});
        edit(MessageQueryReplyEncoder.TEMPLATE_ID, 2,
            (frame) -> new MessageQueryReplyEncoder().wrap(frame, 0).status(ErrorCode.INDEX_NOT_READY.status()));

        final CompletableFuture<Long> offset = session.offsetAt(new QueueName("orders", 0), 0);
        passMs(500, () -> session.poll(context.nanoClock().nanoTime()));

        assertEquals(0, offset.getNow(-1L));
    }
}
