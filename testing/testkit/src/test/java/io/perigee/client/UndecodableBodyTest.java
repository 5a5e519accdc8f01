package io.perigee.client;

import io.perigee.common.message.MessageConst;
import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** A message has the mark of a compression, and another body. */
class UndecodableBodyTest extends ClientFixture
{
    @BeforeEach
    void store()
    {
        broker.store("orders",
            new OutgoingMessage().property(MessageConst.PROPERTY_COMPRESSED, "ZLIB:99").body(bytes("junk"), 0, 4));
        broker.store(0, "next");
    }

    @Test
    void shouldPassItOnWithItsMarkInLogOrder()
    {
        final List<String> seen = new ArrayList<>();
        final Subscriber subscriber =
            client().addSubscriber(new Subscription().topic("orders").inLogOrder());

        passMs(500, () ->
            subscriber.poll((it) -> seen.add(body(it) + " " + it.property(MessageConst.PROPERTY_COMPRESSED)), 9));

        assertEquals(List.of("junk ZLIB:99", "next null"), seen);
    }

    @Test
    void shouldThrowAtACompressedBodyWhoseCreditTheHandlerReturns()
    {
        final Subscriber subscriber = client().addSubscriber(new Subscription().topic("orders").returnsCredit(true));
        assertCode(ErrorCode.CONFIGURATION_INVALID, () -> passMs(500, () -> subscriber.poll((it) -> {}, 9)));
    }

    @Test
    void shouldMakeItAFailedInputOfAProcessor()
    {
        final List<String> seen = new ArrayList<>();
        final Processor processor = client().addProcessor(new Subscription().topic("orders").group("g"));
        final Runnable poll = () -> processor.poll((input, step) -> seen.add(body(input)), 9);

        assertCode(ErrorCode.MESSAGE_UNDECODABLE, () -> passMs(500, poll));
        processor.failedInputs().forEach(processor::skip);
        passMs(500, poll);

        assertEquals(List.of("next"), seen);
    }
}
