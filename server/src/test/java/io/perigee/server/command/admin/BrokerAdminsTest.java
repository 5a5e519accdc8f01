package io.perigee.server.command.admin;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeException;
import io.perigee.client.TopicInfo;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.ShutdownSignal;
import io.perigee.server.terminal.Terminal;
import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class BrokerAdminsTest
{
    private static final String TOPIC = "orders";

    private final Map<String, ErrorCode> results = new TreeMap<>();
    private final Queue<ErrorCode> routes = new ArrayDeque<>();
    private final List<String> requests = new ArrayList<>();
    private final List<String> closed = new ArrayList<>();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @Test
    void shouldLeaveOutSilentBrokers()
    {
        results.put("b1", ErrorCode.OK);
        results.put("b2", ErrorCode.BROKER_UNREACHABLE);
        results.put("b3", ErrorCode.NO_BROKER);
        final BrokerAdmins brokers = brokers();

        assertEquals(Set.of("b1"), describe(brokers));
        assertEquals(Set.of("b1"), describe(brokers));
        assertEquals(List.of("b1", "b2", "b3", "b1"), requests);
        assertTrue(brokers.areSeveral());
        assertEquals(ExitCode.PARTIAL, report(brokers));
        assertEquals("brokers b2, b3 did not answer" + System.lineSeparator(), err.toString());
        assertEquals("it was done, but brokers b2, b3 did not answer", assertThrows(
            CommandException.class, () -> brokers.checkAllAnswered("it was done")).getMessage());
    }

    @Test
    void shouldLeaveOutBrokersWithoutTopic()
    {
        results.put("b1", ErrorCode.TOPIC_NOT_FOUND);
        results.put("b2", ErrorCode.OK);
        final BrokerAdmins brokers = brokers();
        assertTrue(brokers.areSeveral());

        assertEquals(Set.of("b2"), describe(brokers));
        assertEquals(List.of("b1"), closed);
        assertFalse(brokers.areSeveral());
        assertEquals(ExitCode.OK, report(brokers));
        brokers.checkAllAnswered("");
        brokers.close();
        assertEquals(List.of("b1", "b2"), closed);
    }

    @Test
    void shouldFailIfNoBrokerHasTheGroup()
    {
        results.put("b1", ErrorCode.GROUP_NOT_FOUND);
        results.put("b2", ErrorCode.OK);
        final BrokerAdmins brokers = brokers();
        assertEquals(Set.of("b2"), describe(brokers));

        results.put("b2", ErrorCode.GROUP_NOT_FOUND);
        assertEquals(
            ErrorCode.GROUP_NOT_FOUND, assertThrows(PerigeeException.class, () -> describe(brokers)).code());
        results.put("b2", ErrorCode.BROKER_UNREACHABLE);
        assertEquals("broker b2 did not answer",
            assertThrows(CommandException.class, () -> describe(brokers)).getMessage());
    }

    @Test
    void shouldGoOnAfterTheErrorOfABrokerAndNameIt()
    {
        results.put("b1", ErrorCode.CORRUPT);
        results.put("b2", ErrorCode.OK);
        results.put("b3", ErrorCode.BROKER_UNREACHABLE);
        final BrokerAdmins brokers = brokers();
        final String faults = "broker b1 failed: " + ErrorCode.CORRUPT.sentence() + "; broker b3 did not answer";

        assertEquals(Set.of("b2"), describe(brokers));
        assertEquals(Set.of("b2"), describe(brokers));
        assertEquals(List.of("b1", "b2", "b3", "b2"), requests);
        assertEquals(ExitCode.PARTIAL, report(brokers));
        assertEquals(faults + System.lineSeparator(), err.toString());
        final CommandException failure = assertThrows(CommandException.class, () -> brokers.checkAllAnswered("done"));
        assertEquals("done, but " + faults, failure.getMessage());
        assertEquals(ErrorCode.CORRUPT, failure.code());
    }

    @Test
    void shouldNotReportAMissingGroupIfItsBrokerHasFailed()
    {
        results.put("b1", ErrorCode.NOT_AUTHORIZED);
        results.put("b2", ErrorCode.GROUP_NOT_FOUND);

        assertEquals(
            ErrorCode.NOT_AUTHORIZED, assertThrows(CommandException.class, () -> describe(brokers())).code());
    }

    @Test
    void shouldStopAtAnInterrupt()
    {
        results.put("b1", ErrorCode.INTERRUPTED);
        results.put("b2", ErrorCode.OK);

        assertThrows(PerigeeException.class, () -> describe(brokers()));
        assertEquals(List.of("b1"), requests);
    }

    @Test
    void shouldKeepTheErrorOfASingleBroker()
    {
        results.put("b1", ErrorCode.BROKER_UNREACHABLE);

        assertEquals(
            ErrorCode.BROKER_UNREACHABLE, assertThrows(PerigeeException.class, () -> describe(brokers())).code());
    }

    @Test
    void shouldWaitForAStartingBroker()
    {
        routes.addAll(List.of(ErrorCode.TOPIC_NOT_FOUND, ErrorCode.NO_BROKER, ErrorCode.OK));
        assertEquals(List.of(), BrokerAdmins.brokers(admin("b1"), TOPIC));
        assertEquals(List.of(TOPIC, "", ""), requests);

        routes.add(ErrorCode.NAMESERVER_UNREACHABLE);
        assertEquals(ErrorCode.NAMESERVER_UNREACHABLE,
            assertThrows(PerigeeException.class, () -> BrokerAdmins.brokers(admin("b1"), TOPIC)).code());
    }

    private static Set<String> describe(final BrokerAdmins brokers)
    {
        return brokers.request((admin) -> admin.describeTopic(TOPIC)).keySet();
    }

    private int report(final BrokerAdmins brokers)
    {
        return brokers.report(new Terminal(
            InputStream.nullInputStream(), System.out, new PrintStream(err, true), new ShutdownSignal()));
    }

    private BrokerAdmins brokers()
    {
        return new BrokerAdmins(results.keySet(), this::admin);
    }

    /** An admin that can only describe a topic and list no brokers. */
    private Admin admin(final String broker)
    {
        return (Admin)Proxy.newProxyInstance(
            Admin.class.getClassLoader(), new Class<?>[]{Admin.class}, (proxy, method, arguments) ->
            {
                if ("close".equals(method.getName()))
                {
                    closed.add(broker);
                    return null;
                }
                if ("brokers".equals(method.getName()))
                {
                    requests.add((String)arguments[0]);
                    final ErrorCode code = routes.remove();
                    if (ErrorCode.OK != code)
                    {
                        throw new PerigeeException(code, "");
                    }
                    return List.of();
                }
                assertEquals("describeTopic", method.getName());
                requests.add(broker);
                if (ErrorCode.OK != results.get(broker))
                {
                    throw new PerigeeException(results.get(broker), "");
                }
                return new TopicInfo(TOPIC, 1, 1);
            });
    }
}
