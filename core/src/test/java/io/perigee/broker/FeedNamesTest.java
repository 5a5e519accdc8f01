package io.perigee.broker;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FeedRequestEncoder;
import io.perigee.protocol.access.Identity;
import io.perigee.transport.Lane;
import org.junit.jupiter.api.Test;

import static io.perigee.broker.TestIdentities.ADMIN;
import static io.perigee.broker.TestIdentities.ANN;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** The owners of feed names, and their limits. */
class FeedNamesTest extends AccessFixture
{
    private long instanceId;

    @Test
    void shouldKeepANameForItsFirstUser()
    {
        allow("write:orders");
        expect(ErrorCode.OK, ADMIN, (client) -> start(client, "of-admin"));
        expect(ErrorCode.OK, ANN, (client) -> start(client, "of-ann"));

        expect(ErrorCode.FEED_OF_OTHER_USER, ANN, (client) -> start(client, "of-admin"));
        expect(ErrorCode.OK, ADMIN, (client) -> start(client, "of-ann"));
        expect(ErrorCode.OK, ANN, (client) -> start(client, "of-ann"));
    }

    @Test
    void shouldLeaveAQuarterOfTheNamesToOtherUsers()
    {
        allow("write:orders");

        assertEquals(3072, startUntilRefused(ANN));
        assertEquals(1024, startUntilRefused(ADMIN));
        expect(ErrorCode.OK, ANN, (client) -> start(client, name(ANN, 0)));
    }

    private int startUntilRefused(final Identity identity)
    {
        final AccessClient client = connect(identity, Lane.REQUEST);
        for (int count = 0;; count++)
        {
            start(client, name(identity, count));
            final ErrorCode status = client.status();
            if (ErrorCode.OK != status)
            {
                assertEquals(ErrorCode.TOO_MANY_FEEDS, status);
                return count;
            }
        }
    }

    /** Has the longest length. */
    private static String name(final Identity identity, final int number)
    {
        return (identity.principal().name() + number + "-".repeat(120)).substring(0, 120);
    }

    private void start(final AccessClient client, final String name)
    {
        client.send(client.begin(new FeedRequestEncoder()).instanceId(Long.MIN_VALUE + ++instanceId).feedName(name)
            .topicName("orders"));
    }
}
