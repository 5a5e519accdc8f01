package io.perigee.broker;

import io.perigee.broker.config.AuditEvent;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.OffsetQueryEncoder;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Quotas;
import io.perigee.protocol.access.SecurityMode;
import io.perigee.transport.Lane;
import org.junit.jupiter.api.AfterEach;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import static io.perigee.broker.TestIdentities.ADMIN;
import static io.perigee.broker.TestIdentities.BROKER;
import static io.perigee.broker.TestIdentities.policy;
import static io.perigee.broker.TestIdentities.rules;
import static io.perigee.protocol.ErrorCode.OK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/** A broker that requires credentials, with the topics orders (1) and secret (2). All clients are on its host. */
abstract class AccessFixture
{
    static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    static final String CLIENTS = "10.0.0.2";
    static final String TOKEN = "token";
    static final String ORDINARY = "read:orders write:orders groups:risk";

    final List<AuditEvent> audit = new ArrayList<>();
    /** From the next start on. */
    Consumer<BrokerContext> settings = (ctx) -> {};
    final BrokerFixture fixture = new BrokerFixture(FlushMode.SYNC, (ctx) -> settings.accept(configure(ctx)
        .securityMode(SecurityMode.REQUIRED).identity(() -> BROKER).auditHandler(audit::add).initialTopic("secret", 1)
        .set(BrokerContext.ADMIN_TOKEN, TOKEN).set(BrokerContext.AUTO_CREATE_QUEUES, 1)));

    @AfterEach
    void stop()
    {
        fixture.close();
        assertEquals(List.of(), fixture.errors);
    }

    /** For every start. The first one is before the fields of a subclass are set. */
    BrokerContext configure(final BrokerContext ctx)
    {
        return ctx;
    }

    void use(final Identity identity)
    {
        fixture.network().identify(CLIENTS, identity);
    }

    AccessClient connect(final Identity identity, final Lane lane)
    {
        use(identity);
        return new AccessClient(fixture, lane);
    }

    AccessClient connect(final Identity identity)
    {
        return connect(identity, Lane.REQUEST);
    }

    /** Give Ann these rights. */
    void allow(final String rules, final String... revoked)
    {
        apply(policy(rules, Quotas.NONE, revoked));
    }

    void apply(final Policy policy)
    {
        final AccessClient admin = connect(ADMIN);
        admin.sendPolicy(policy.encode());
        assertEquals(OK, admin.status());
        assertEquals(policy, fixture.broker().policy().decode());
        admin.link().close();
    }

    /** Make a request in a new session, which then has the answer. */
    AccessClient expect(final ErrorCode status, final Identity identity, final Consumer<AccessClient> request)
    {
        final AccessClient client = connect(identity);
        assertEquals(OK, client.connectStatus);
        request.accept(client);
        assertEquals(status, client.status());
        assertFalse(client.answers.isEmpty());
        return client;
    }

    long messageCount(final int topicId)
    {
        return expect(OK, ADMIN, (admin) -> admin.send(admin.begin(new OffsetQueryEncoder()).topicId(topicId).kind(3)))
            .field("queueOffset");
    }

    /** From a snapshot, or after a kill from the log. */
    void restart(final boolean isClean)
    {
        if (isClean)
        {
            fixture.stop();
        }
        fixture.killAndStart();
    }
}
