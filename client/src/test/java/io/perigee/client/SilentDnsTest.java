package io.perigee.client;

import io.perigee.client.internal.shared.NameServerAddresses;
import io.perigee.platform.address.HostNames;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.session.NameServerQuery;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;

class SilentDnsTest
{
    private final ScriptedNameServers servers = new ScriptedNameServers();

    @Test
    void shouldQueryAnotherNameServer()
    {
        assertEquals(ErrorCode.OK, finish(begin("ns.test:9876,127.0.0.1:9876")));
    }

    @Test
    void shouldNameCauseAndFix()
    {
        final NameServerQuery<String> query = begin("ns.test:9876");

        assertEquals(ErrorCode.NAMESERVER_UNREACHABLE, finish(query));
        assertEquals("ns.test:9876 (" + HostNames.NO_ANSWER + ")", query.servers());
    }

    @Test
    void shouldQueryAsSoonAsDnsAnswers()
    {
        final NameServerQuery<String> query = begin("ns.test:9876");
        servers.lookups.forEach(Runnable::run);
        query.poll(servers.nanoTime());

        assertEquals(List.of(9876), servers.asked);
        assertEquals(ErrorCode.OK, finish(query));
    }

    private NameServerQuery<String> begin(final String addresses)
    {
        final NameServerQuery<String> query = new NameServerQuery<>(servers, NameServerAddresses.parse(addresses),
            () -> 1, TimeUnit.SECONDS.toNanos(2), TimeUnit.MILLISECONDS.toNanos(200), 0, (row, name, at) -> name);
        query.begin("orders", servers.nanoTime());
        query.poll(servers.nanoTime());
        return query;
    }

    private ErrorCode finish(final NameServerQuery<String> query)
    {
        while (query.isPending())
        {
            servers.advanceMs(10);
            query.poll(servers.nanoTime());
        }
        return query.result();
    }
}
