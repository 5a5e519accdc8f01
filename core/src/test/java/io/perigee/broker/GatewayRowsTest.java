package io.perigee.broker;

import io.perigee.protocol.ClientDisconnectEncoder;
import io.perigee.protocol.ClientName;
import io.perigee.protocol.ClientQueryEncoder;
import io.perigee.protocol.ClientRow;
import io.perigee.protocol.ClientRowsEncoder;
import io.perigee.protocol.ClientTraffic;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Principal;
import io.perigee.transport.Lane;
import org.junit.jupiter.api.Test;

import java.util.List;

import static io.perigee.broker.TestIdentities.ADMIN;
import static io.perigee.broker.TestIdentities.ANN;
import static io.perigee.protocol.ErrorCode.OK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The rows that gateways report of their clients. */
class GatewayRowsTest extends AccessFixture
{
    private static final Identity GATEWAY = TestIdentities.of(Principal.Kind.GATEWAY, "g0", "2");

    @Test
    void shouldRefuseTheRowsOfAnyUser()
    {
        allow("read:* write:* groups:* manage:* monitor");
        final AccessClient user = connect(ANN, Lane.REQUEST);

        assertEquals(ErrorCode.ACCESS_DENIED, report(user, row(1, "forged")));
        assertFalse(list().contains("forged"));
    }

    @Test
    void shouldListRowsAsThoseOfAGatewayUntilTheyAreRemovedOrItsSessionEnds()
    {
        final AccessClient gateway = connect(GATEWAY, Lane.REQUEST);
        assertEquals(OK, report(gateway, row(1, "first"), row(2, "second")));
        assertTrue(list().matches("(?s).*'first'.*transport='gateway'.*'second'.*"), list());

        assertEquals(OK, report(gateway, row(1, "first").removal()));
        assertTrue(!list().contains("first") && list().contains("second"), list());

        gateway.link().close();
        assertFalse(list().contains("second"));
    }

    @Test
    void shouldListAWholeConnectionForATopicInAFurtherRow()
    {
        final ClientRow first = row(8, "wide");
        report(connect(GATEWAY, Lane.REQUEST), row(1, "other"));
        report(connect(GATEWAY, Lane.REQUEST), ClientRow.of(8, first.client(), first.link(),
            new ClientTraffic(0, 0, 0, 0, 77, 0), List.of("g".repeat(120), "g".repeat(119), "rorders"))
            .toArray(ClientRow[]::new));

        final String rows =
            expect(OK, ADMIN, (admin) -> admin.send(admin.begin(new ClientQueryEncoder()).topicName("orders"))).answers;
        assertTrue(rows.contains("lag=77") && rows.contains("rorders") && !rows.contains("other"), rows);
    }

    @Test
    void shouldPassADisconnectOnceToTheGatewayOfTheClient()
    {
        final AccessClient gateway = connect(GATEWAY, Lane.REQUEST);
        final AccessClient other = connect(GATEWAY, Lane.REQUEST);
        report(gateway, row(1, "slow"));
        report(other, row(1, "quick"));
        expect(OK, ADMIN, (admin) ->
            admin.send(admin.begin(new ClientDisconnectEncoder()).clientId("slow").hostName("h").user("")));

        report(other);
        assertFalse(other.answers.contains("clientId"), other.answers);
        report(gateway);
        assertTrue(gateway.answers.contains("slow"), gateway.answers);
        report(gateway);
        assertFalse(gateway.answers.contains("slow"), gateway.answers);
    }

    @Test
    void shouldRefuseOnlyNewRowsAtTheLimit()
    {
        final AccessClient gateway = connect(GATEWAY, Lane.REQUEST);
        for (int key = 0; key < ClientRow.MAX_GATEWAY_ROWS; key += 4)
        {
            assertEquals(OK, report(gateway, row(key, "a"), row(key + 1, "b"), row(key + 2, "c"), row(key + 3, "d")));
        }

        assertEquals(ErrorCode.LIMIT_REACHED, report(gateway, row(-1, "new")));
        assertEquals(OK, report(gateway, row(0, "changed"), row(1, "b").removal(), row(-1, "new")));
    }

    private static ClientRow row(final long key, final String name)
    {
        return new ClientRow(
            key, new ClientName(name, "h", 0, ""), new ClientRow.Link("", "1", "tls", 1), 1, ClientTraffic.NONE, "");
    }

    private static ErrorCode report(final AccessClient client, final ClientRow... rows)
    {
        final ClientRowsEncoder frame = client.begin(new ClientRowsEncoder());
        ClientRow.encode(frame, List.of(rows));
        client.send(frame);
        return client.status();
    }

    private String list()
    {
        final AccessClient admin = connect(ADMIN, Lane.REQUEST);
        admin.send(admin.begin(new ClientQueryEncoder()));
        assertEquals(OK, admin.status());
        return admin.answers;
    }
}
