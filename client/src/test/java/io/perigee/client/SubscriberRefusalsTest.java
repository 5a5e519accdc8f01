package io.perigee.client;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.OffsetQueryDecoder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class SubscriberRefusalsTest extends SubscriberFixture
{
    @ParameterizedTest
    @EnumSource(names = {"LIMIT_REACHED", "TOPIC_NOT_READABLE", "QUEUE_NOT_FOUND", "REQUEST_INVALID"})
    void shouldPauseOnlyTheRefusedQueue(final ErrorCode code)
    {
        connect(new Subscription().topic("orders").queue(0).queue(1));
        broker.delivery().store(TOPIC, 0, "a");
        broker.delivery().store(TOPIC, 1, "b");
        broker.delivery().endPull(broker.delivery().pullId(0), code, 0);
        pumpMs(900);
        assertEquals(List.of("1:b"), messages);
        assertEquals(code, subscriber.fault());

        pumpMs(300);
        assertEquals(List.of("1:b", "0:a"), messages);
        assertEquals(ErrorCode.OK, subscriber.fault());
        assertEquals(List.of("connected"), events);
    }

    @Test
    void shouldReadOtherQueuesBesideAMessageThatIsTooLong()
    {
        fixture.context.maxMessageLengthBytes(1024);
        broker.maxAttributesLength(1024);
        connect(new Subscription().topic("orders").queue(0).queue(1));
        broker.delivery().store(TOPIC, 0, "x".repeat(160 * 1024));
        broker.delivery().store(TOPIC, 1, "b");
        broker.delivery().pump(1);

        assertEquals(ErrorCode.MESSAGE_TOO_LARGE,
            assertThrows(PerigeeException.class, () -> subscriber.poll(collect, 1000)).code());
        assertEquals(List.of("1:b"), messages);
    }

    @Test
    void shouldReadKeysThatAnEarlierLimitOfTheBrokerHasAllowed()
    {
        fixture.context.maxMessageLengthBytes(1024);
        broker.maxAttributesLength(1024);
        connect(new Subscription().topic("orders").queue(0));
        broker.delivery().storeKeyed(TOPIC, 0, 0, "k".repeat(40_000), "x".repeat(1024));
        broker.delivery().pump(1);
        poll();

        assertEquals(List.of("0:" + "x".repeat(1024)), messages);
    }

    @Test
    void shouldReadOtherQueuesWhileTheStartOfOneIsNotFound()
    {
        broker.search().refusals.add(ErrorCode.CORRUPT);
        connect(new Subscription().topic("orders").queue(0).queue(1).fromTime(1));
        assertEquals(List.of(1), broker.pulls().stream().map(FakeBroker.Pulled::queueId).toList());
        assertEquals(ErrorCode.CORRUPT, subscriber.fault());

        pumpMs(1_200);
        assertEquals(2, broker.pulls().size());
        assertEquals(List.of("connected"), events);
    }

    @Test
    void shouldTrackTheFirstOffsets()
    {
        connect(new Subscription().tracksMinOffsets(true).topic("orders").queue(0).fromOffset(0));
        assertEquals(0, subscriber.minOffset(TOPIC, 0));
        pumpMs(31_000);
        assertEquals(2, broker.count(OffsetQueryDecoder.TEMPLATE_ID));
    }

    private void pumpMs(final long durationMs)
    {
        fixture.passMs(durationMs, () ->
        {
            broker.delivery().pump(1);
            poll();
        });
    }
}
