package io.perigee.gateway;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Admin;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.process.Await;
import io.perigee.process.Deadline;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.PerigeeServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
@Timeout(120)
class PartialRouteTest extends AwayBrokerFixture
{
    /** The route is partial for as long as the topic is at the first broker, missing at one, and new at the third. */
    @Test
    void shouldRefuseARouteThatStaysPartial(@TempDir final Path data)
    {
        try (PerigeeServer server = PerigeeServer.launch(fixture.secondBroker(data).set(BrokerContext.NAME, "third"));
            RawClient raw = fixture.rawNameServer();
            Admin first = fixture.client().admin("b0");
            Admin third = fixture.client().admin("third"))
        {
            assertTrue(server.awaitReady(Duration.ofSeconds(60)));
            Await.until(() -> 3 == fixture.gateway().status().brokerCount());
            first.createTopic("new", 1);

            // A pause of this thread can complete the route.
            assertTrue(Stream.generate(() -> queryWhileRecreating(raw, third)).limit(5)
                .anyMatch((answer) -> String.valueOf(answer.remark()).contains(ErrorCode.ROUTE_INCOMPLETE.label())));
        }
    }

    private static Command queryWhileRecreating(final RawClient raw, final Admin third)
    {
        raw.send(Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC).with("topic", "new"));
        while (!raw.hasUnreadBytes())
        {
            third.createTopic("new", 1);
            Deadline.after(Duration.ofMillis(150)).await(raw::hasUnreadBytes);
            third.deleteTopic("new");
            Deadline.after(Duration.ofMillis(150)).await(raw::hasUnreadBytes);
        }

        return raw.nextResponse();
    }
}
