package io.perigee.gateway;

import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;
import java.util.Map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
@Timeout(60)
class RefusalLogTest
{
    /** Other tests fill the log of the shared gateway with the refusals of random requests. */
    private static final GatewayFixture FIXTURE = new GatewayFixture((server) -> {}, (gateway) -> {});

    @AfterAll
    static void close()
    {
        FIXTURE.close();
    }

    @Test
    void shouldLogEachInvalidGroupOnce()
    {
        try (RawConsumer consumer = new RawConsumer(FIXTURE))
        {
            for (final String group : List.of("g".repeat(121), "with.dot", "two\nlines"))
            {
                for (int offset = 0; offset < 3; offset++)
                {
                    consumer.raw.call(consumer.request(RequestCode.UPDATE_CONSUMER_OFFSET)
                        .with("consumerGroup", group).with("commitOffset", offset));
                }

                final List<String> lines = FIXTURE.notices(group.replace('\n', '?'));
                assertEquals(1, lines.size(), lines::toString);
                assertTrue(lines.get(0).contains(ErrorCode.GROUP_NAME_INVALID.hint()), lines::toString);
            }
        }
    }

    @Test
    void shouldLogEachRefusedGroupOfAHeartbeat()
    {
        try (RawClient raw = FIXTURE.rawBroker())
        {
            raw.call(Command.request(RequestCode.HEART_BEAT).json(Map.of("clientID", "raw",
                "consumerDataSet", List.of(Map.of("groupName", ""), Map.of("groupName", "h".repeat(300))))));

            assertEquals(2, FIXTURE.notices("request " + RequestCode.HEART_BEAT + " of").size());
        }
    }

    @Test
    void shouldBoundTheLinesOfOneResultAndStillLogOthers()
    {
        try (RawClient raw = FIXTURE.rawNameServer())
        {
            for (int code = 20_000; code < 20_300; code++)
            {
                raw.call(Command.request(code));
            }
            raw.call(Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC).with("topic", "misspelt"));

            assertEquals(256, FIXTURE.notices("does not serve").size());
            assertEquals(1, FIXTURE.notices("are omitted").size());
            assertEquals(1, FIXTURE.notices("misspelt").size());
        }
    }
}
