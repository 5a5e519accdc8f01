package io.perigee.client;

import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.exception.MQClientException;
import io.perigee.testkit.PerigeeSimulation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import java.time.Duration;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

@PerigeeSimulation
class OrderlyExclusionTest extends ConsumerFixture
{
    private DefaultMQPushConsumer owner;

    @Test
    void shouldKeepAQueueThatAnotherMemberWants() throws Exception
    {
        duringASlowCall(this::join);

        assertEquals(List.of("slow", "next"), calls);
        assertEquals(1, logged.stream().filter((line) -> line.matches(".* holds .*queueId=1.*PG-1043.*")).count());
        assertEquals(1, logged.stream().filter((line) -> line.matches(".* waited for 1. s.*PG-1043.*")).count());
    }

    @Test
    void shouldKeepItOverAFailover() throws Exception
    {
        duringASlowCall(() ->
        {
            join();
            cluster.kill(cluster.leader());
        });
    }

    @Test
    void shouldKeepItWhileCutOff() throws Exception
    {
        duringASlowCall(() ->
        {
            join();
            cutOff();
        });
    }

    @Test
    void shouldKeepItWhileCutOffOverAFailover() throws Exception
    {
        duringASlowCall(() ->
        {
            join();
            cutOff();
            cluster.kill(cluster.leader());
        });
    }

    @Test
    void shouldKeepItOverAFailoverAfterShutdown() throws Exception
    {
        duringASlowCall(() ->
        {
            owner.shutdown();
            join();
            passSeconds(1);
            cluster.kill(cluster.leader());
        });
    }

    @Test
    void shouldKeepItInARecreatedTopicForLongerThanALease() throws Exception
    {
        // By default the group would wait for the unread messages of the deleted topic.
        System.setProperty("perigee.client.gaps", "skip");
        shutdowns.add(() -> System.clearProperty("perigee.client.gaps"));

        duringASlowCall(() ->
        {
            recreate(2);
            join();
            send(SECOND, "next");
        });
    }

    @Test
    void shouldKeepItWhileTheQueueGoesAndReturns() throws Exception
    {
        duringASlowCall(() ->
        {
            admin((admin) -> admin.forceAlterTopic("orders", 1, 1, Admin.UNCHANGED));
            join();
            passSeconds(2);
            admin((admin) -> admin.alterTopic("orders", 2, 2, Admin.UNCHANGED));
        });
    }

    @Test
    void shouldHandAnIdleQueueOfARecreatedTopicOverSoon() throws Exception
    {
        member("a", calls::add).start();
        join();
        recreate(4);
        send(SECOND, "next");

        cluster.await(Duration.ofSeconds(4), () -> calls.contains("next"));
    }

    @Test
    void shouldTakeOverFromAKilledOwnerWithQuickCallsAfterTheSessionTimeout() throws Exception
    {
        killAfterACall(Duration.ofMillis(100));

        cluster.await(Duration.ofMillis(5_100), () -> calls.contains("next"));
    }

    @Test
    void shouldTakeOverFromAKilledOwnerWithSlowCallsAfterItsLease() throws Exception
    {
        killAfterACall(Duration.ofMillis(1_950));

        cluster.advance(Duration.ofSeconds(18));
        assertEquals(List.of(), calls);
        assertEquals(1, logged.stream().filter((line) -> line.contains("may still run")).count());
        cluster.advance(Duration.ofSeconds(3));
        // The killed owner may not have committed its call.
        assertEquals(List.of("next"), calls.stream().dropWhile("first"::equals).toList());
    }

    @Test
    void shouldKeepItOverAReset() throws Exception
    {
        duringASlowCall(() ->
        {
            join();
            admin((admin) -> admin.resetOffsets("g", "orders", 0));
        });
    }

    @Test
    void shouldKeepItOverANewSubscription() throws Exception
    {
        duringASlowCall(() ->
        {
            owner.subscribe("orders", "tag");
            cluster.advance(Duration.ofSeconds(5));
            final DefaultMQPushConsumer other = member("b", calls::add);
            other.subscribe("orders", "tag");
            other.start();
        });
    }

    @Test
    void shouldKeepOnlyThatQueueAfterUnsubscribe() throws Exception
    {
        leaveDuringASlowCall(() -> owner.unsubscribe("orders"));
    }

    @Test
    void shouldKeepOnlyThatQueueAfterShutdown() throws Exception
    {
        leaveDuringASlowCall(() -> owner.shutdown());
    }

    private void leaveDuringASlowCall(final Runnable leave) throws Exception
    {
        duringASlowCall(() ->
        {
            leave.run();
            join();
            send(FIRST, "other");
            awaitCall("other");
            calls.remove("other");
        });
    }

    private void killAfterACall(final Duration duration) throws Exception
    {
        owner = member("a", (body) -> cluster.advance(duration));
        owner.start();
        send(FIRST, "first");
        passSeconds(3);
        join();
        cluster.kill(cluster.node(owner));
        send(FIRST, "next");
    }

    private void cutOff()
    {
        passSeconds(1);
        cluster.isolate(cluster.node(owner));
        cluster.schedule(Duration.ofSeconds(11), cluster::heal);
    }

    /** The simulation skips no time after a change of the network. */
    private void passSeconds(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            cluster.heal();
            cluster.advance(Duration.ofSeconds(1));
        }
    }

    private void join() throws MQClientException
    {
        member("b", calls::add).start();
        cluster.advance(Duration.ofSeconds(1));
    }

    private void duringASlowCall(final Executable event) throws Exception
    {
        owner = member("a", (body) ->
        {
            if (calls.isEmpty())
            {
                assertDoesNotThrow(event);
                cluster.advance(Duration.ofSeconds(12));
                assertEquals(List.of(), calls);
                admin((admin) -> assertEquals(0, admin.committedOffset("g", "orders", 1)));
            }
            calls.add(body);
        });
        owner.start();
        owner.suspend();
        send(SECOND, "slow", "next");
        owner.resume();
        awaitCall("next");
    }
}
