package io.perigee.server;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Quotas;
import io.perigee.protocol.access.UserRules;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.command.admin.DeadLetterResend;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

import java.util.List;
import java.util.Map;
import java.util.Set;

import static io.perigee.protocol.ErrorCode.ACCESS_DENIED;
import static io.perigee.protocol.ErrorCode.SERVER_NOT_SECURED;
import static io.perigee.protocol.access.Principal.Kind.USER;
import static io.perigee.server.SecuredServers.TIMEOUT;
import static io.perigee.server.SecuredServers.TOPIC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Refusals reach the caller with their cause, and not as a timeout. */
@Tag("system")
@Timeout(90)
class RefusalsSystemTest extends SecuredFixture
{
    private static final String DEAD_LETTERS = "%DLQ%risk";
    private static final List<String> NONE = List.of();
    private static final List<String> GROUP = List.of("risk");

    private final UnsafeBuffer body = new UnsafeBuffer(new byte[1]);
    private Admin operator;
    private PerigeeClient local;
    private PerigeeClient user;

    @Test
    void shouldSendNothingToABrokerWithoutTls()
    {
        start("off");
        final Publisher publisher = servers.own(user.addPublisher(TOPIC, 0));
        final Subscriber subscriber = servers.own(user.addSubscriber(new Subscription().topic(TOPIC)));

        assertRefused(SERVER_NOT_SECURED, "without TLS", () -> publisher.awaitConnected(TIMEOUT));
        assertRefused(SERVER_NOT_SECURED, "without TLS", () -> subscriber.awaitConnected(TIMEOUT));
        assertRefused(SERVER_NOT_SECURED, "without TLS", () -> servers.own(user.admin()).deleteTopic(TOPIC));
        assertEquals(Publisher.REFUSED, publisher.offer(body, 0, 1));
        assertEquals(0, operator.queueOffsets(TOPIC, 0).maxOffset());
    }

    @Test
    @Tag("long")
    void shouldNameTheRightThatAResendLacks()
    {
        start("required");
        operator.createTopic(DEAD_LETTERS, 1);
        try (Publisher publisher = local.addPublisher(DEAD_LETTERS, 0);
            Subscriber member = local.addSubscriber(new Subscription().topic(TOPIC).group("risk")))
        {
            member.awaitConnected(TIMEOUT);
            publisher.awaitConnected(TIMEOUT);
            assertTrue(publisher.offer(body, 0, 1) > 0 && publisher.awaitAnswers(TIMEOUT));
        }

        assertRefused(ACCESS_DENIED, "'groups'", () -> resend(NONE, NONE, NONE, NONE));
        assertRefused(ACCESS_DENIED, "'manage'", () -> resend(NONE, NONE, GROUP, NONE));
        assertRefused(ACCESS_DENIED, "'read'", () -> resend(NONE, List.of("%RETRY%*"), NONE, GROUP));
        assertRefused(ACCESS_DENIED, "'write'", () -> resend(List.of(DEAD_LETTERS), NONE, NONE, GROUP));
        assertEquals("{\"resent\":1,\"tooLarge\":0,\"remaining\":0}", resend(NONE, NONE, GROUP, GROUP));
        assertEquals(1, operator.queueOffsets("%RETRY%risk", 0).maxOffset());
    }

    private String resend(
        final List<String> read, final List<String> write, final List<String> groups, final List<String> manage)
    {
        operator.applyPolicy(new Policy(
            Map.of("ops", new UserRules(read, write, groups, manage, false, Quotas.NONE)), Quotas.NONE, Set.of()));
        try (BrokerAdmins brokers = BrokerAdmins.find(user, ""))
        {
            return new DeadLetterResend(user, "risk").apply(brokers);
        }
    }

    private void start(final String mode)
    {
        final String nameServer = servers.own(Servers.launch(servers.broker("data", mode))).nameServer();
        local = servers.own(PerigeeClient.connect(new ClientContext().nameServers(nameServer)));
        operator = servers.own(local.admin().timeout(TIMEOUT));
        user = servers.own(PerigeeClient.connect(SecuredServers.overUdp(nameServer, servers.file(USER, "ops"))));
    }

    private static void assertRefused(final ErrorCode code, final String cause, final Executable call)
    {
        final PerigeeException refusal = assertThrows(PerigeeException.class, call, cause);
        assertEquals(code, refusal.code(), refusal::getMessage);
        assertTrue(refusal.getMessage().contains(cause), refusal::getMessage);
    }
}
