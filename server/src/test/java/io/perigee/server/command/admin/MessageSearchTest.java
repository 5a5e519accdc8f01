package io.perigee.server.command.admin;

import io.perigee.client.Admin;
import io.perigee.client.FoundMessages;
import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class MessageSearchTest
{
    private static final String ID = "7F00000100002A9F0000000000001000";

    private final List<String> calls = new ArrayList<>();
    private final BrokerAdmins brokers = new BrokerAdmins(Set.of("b0"), (name) -> adminThatDeniesPositions());

    @Test
    void shouldTryDeniedPositionAsUniqueId()
    {
        MessageSearch.byId(brokers, "orders", ID);

        assertEquals(List.of("messageAt", "queryByUniqueId"), calls);
    }

    @Test
    void shouldReportDeniedPositionWithoutTopic()
    {
        assertEquals(ErrorCode.ACCESS_DENIED,
            assertThrows(PerigeeException.class, () -> MessageSearch.byId(brokers, null, ID)).code());
    }

    private Admin adminThatDeniesPositions()
    {
        return (Admin)Proxy.newProxyInstance(
            Admin.class.getClassLoader(), new Class<?>[]{Admin.class}, (proxy, method, arguments) ->
            {
                calls.add(method.getName());
                if ("messageAt".equals(method.getName()))
                {
                    throw new PerigeeException(ErrorCode.ACCESS_DENIED, "");
                }
                return new FoundMessages(List.of(), false);
            });
    }
}
