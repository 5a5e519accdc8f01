package io.perigee.broker;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.TransactionOutcome;
import io.perigee.transport.Lane;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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

    @ParameterizedTest
    @ValueSource(longs = {-3_600_000, 3_600_000})
    void shouldAgeWithoutTheStepsOfTheClock(final long stepMs)
    {
        fixture.pass(20 * INTERVAL_NS);
        fixture.stepWallClock(stepMs);
        fixture.pass(20 * INTERVAL_NS);
        assertAge(4_000, 4_500);

        fixture.stop();
        fixture.start();
        fixture.pass(20 * INTERVAL_NS);
        assertAge(stepMs > 0 ? 5_900 : 2_000, 7_000);
    }

    private void assertAge(final long leastMs, final long mostMs)
    {
        assertEquals(List.of(id), shop.list());
        for (final long ageMs : List.of(shop.ageMs, fixture.broker().monitor().transactionAgeMs()))
        {
            assertTrue(ageMs >= leastMs && ageMs <= mostMs, ageMs + " ms");
        }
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
