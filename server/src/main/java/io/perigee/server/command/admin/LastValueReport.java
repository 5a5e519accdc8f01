package io.perigee.server.command.admin;

import io.perigee.client.Admin;
import io.perigee.client.LastValueInfo;
import io.perigee.server.terminal.Table;

import java.util.function.Function;

/**
 * Prints the keys and limits of a topic's last values at each broker.
 */
public final class LastValueReport
{
    private LastValueReport()
    {
    }

    public static String text(
        final BrokerAdmins brokers, final Function<Admin, LastValueInfo> request, final boolean isJson)
    {
        final Table table = new Table(brokers.column(), "KEYS", "MAX-KEYS=maxKeys", "MAX-LENGTH=maxLength");
        brokers.request(request)
            .forEach((broker, info) -> table.row(broker, info.keyCount(), info.maxKeys(), info.maxLengthBytes()));
        return table.text(isJson);
    }
}
