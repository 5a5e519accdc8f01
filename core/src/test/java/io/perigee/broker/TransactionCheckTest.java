package io.perigee.broker;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.TransactionOutcome;
import io.perigee.transport.Lane;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.List;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** Which checks count towards giving a transaction up. */
class TransactionCheckTest
{
    private static final long INTERVAL_NS = MILLISECONDS.toNanos(100);

    private final BrokerFixture fixture = new BrokerFixture(FlushMode.SYNC, (ctx) -> ctx
        .set(BrokerContext.TRANSACTION_TIMEOUT, INTERVAL_NS).set(BrokerContext.TRANSACTION_CHECK_INTERVAL, INTERVAL_NS)
        .set(BrokerContext.TRANSACTION_MAX_CHECKS, 2));
    private final TestTransactions shop = new TestTransactions(fixture, "shop");
    private final long id = shop.open("unsure");

    @AfterEach
    void close()
    {
        fixture.close();
    }

    @Test
    void shouldCountOnlyOneAnswerOfEachCheck()
    {
        for (int i = 0; i < 5; i++)
        {
            fixture.pass(2 * INTERVAL_NS);
            assertEquals(List.of(id), shop.query(1));
        }
        shop.end(id, TransactionOutcome.NONE);
        shop.end(id, TransactionOutcome.NONE);
        fixture.pass(2 * INTERVAL_NS);
        assertEquals(List.of(id), shop.takeChecks());

        fixture.pass(2 * INTERVAL_NS);
        assertEquals(ErrorCode.TRANSACTION_GIVEN_UP, shop.commit(id));
    }

    @Test
    void shouldOfferAnUnansweredCheckToOtherProducersFirst()
    {
        final TestClient stuck = TestClient.connected(fixture, Lane.REQUEST);
        fixture.pass(2 * INTERVAL_NS);
        assertEquals(List.of(id), shop.query(stuck, 1));

        fixture.pass(2 * INTERVAL_NS);
        assertEquals(List.of(), shop.query(stuck, 1));
        assertEquals(List.of(id), shop.query(1));
    }
}
