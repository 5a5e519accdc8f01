package io.perigee.client;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.WaitingQueue;
import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Subscribers and processors at messages that are damaged, removed or lost. */
class SubscriberGapsTest extends SubscriberFixture
{
    private PerigeeClient client;

    private final List<Throwable> brokerErrors = new ArrayList<>();
    private long damagedPosition;

    @Test
    void shouldWaitAtDamageUntilItIsRepaired()
    {
        damageSecondMessage();
        open(member());
        broker.store(1, "x");
        pollMs(3_000);

        assertEquals(List.of("0:a", "1:x"), messages.stream().sorted().toList());
        assertEquals(ErrorCode.WAITS_AT_DAMAGE, subscriber.fault());
        assertTrue(subscriber.faultDetail().endsWith("perigee groups skip g --topic orders"), subscriber.faultDetail());
        assertEquals(List.of(new WaitingQueue("g", "orders", 0, 1, ErrorCode.WAITS_AT_DAMAGE)), waits());
        admin((admin) -> assertEquals(1, admin.committedOffset("g", "orders", 0)));
        assertEquals(1, brokerErrors.size());

        messages.clear();
        flipBit();
        pollMs(7_000);
        assertEquals(List.of("0:b", "0:c"), messages);
        assertEquals(ErrorCode.OK, subscriber.fault());
        assertEquals(List.of(), waits());
    }

    @Test
    void shouldContinueAfterDamageWhenTheGroupIsReset()
    {
        damageSecondMessage();
        open(member());
        pollMs(1_000);
        admin((admin) -> admin.resetOffsets("g", "orders", 2));
        pollMs(2_000);

        assertEquals(List.of("0:a", "0:c"), messages);
        assertEquals(ErrorCode.OK, subscriber.fault());
    }

    @Test
    void shouldSkipDamageIfTheSettingAllowsIt()
    {
        context.set(ClientContext.GAPS, GapPolicy.SKIP);
        damageSecondMessage();
        open(member());
        pollMs(100);

        assertEquals(List.of("0:a", "0:c"), messages);
        assertEquals(1, subscriber.missedMessages(TOPIC, 0));
    }

    @Test
    void shouldLetAProcessorWaitWhateverItsListenerTakes()
    {
        damageSecondMessage();
        final Processor processor = client().addProcessor(queue0().group("g").listener(new SubscriptionListener()
        {
            @Override
            public void onMessageDamaged(
                final String topic, final int queueId, final long offset, final long position, final String file)
            {
                events.add("damaged");
            }
        }));
        passMs(3_000, () -> processor.poll((input, step) -> collect.onMessage(input), 100));

        assertEquals(List.of("0:a"), messages);
        assertEquals(List.of(), events);
        assertEquals(ErrorCode.WAITS_AT_DAMAGE, processor.fault());
    }

    @Test
    void shouldWaitAtRemovedMessagesUntilItSeeks()
    {
        keepLittle();
        broker.store(0, "a", "b");
        expire();
        broker.store(0, "c");
        open(queue0().fromOffset(1));
        pollMs(3_000);

        assertEquals(List.of(), messages);
        assertEquals(ErrorCode.WAITS_AT_GAP, subscriber.fault());
        assertEquals(List.of(new WaitingQueue("", "orders", 0, 1, ErrorCode.WAITS_AT_GAP)), waits());

        subscriber.seek(TOPIC, 0, 2);
        pollMs(100);
        assertEquals(List.of("0:c"), messages);
        assertEquals(ErrorCode.OK, subscriber.fault());
    }

    @Test
    void shouldNotWaitAtRemovedMessagesThatItsFilterHasLeftOut()
    {
        keepLittle();
        final PerigeeClient client = client();
        subscriber = client.addSubscriber(queue0().tags("t").group("g").commitsDelivered(true));
        final Subscriber alone = client.addSubscriber(queue0().tags("t"));
        alone.awaitConnected(TIMEOUT);
        broker.store(0, "a", "b");
        passMs(17_000, () ->
        {
            subscriber.poll(collect, 100);
            alone.poll(collect, 100);
        });
        subscriber.close();
        cutAll();
        expire();
        subscriber = client.addSubscriber(queue0().tags("t").group("g"));
        passMs(3_000, () ->
        {
            subscriber.poll(collect, 100);
            alone.poll(collect, 100);
        });

        assertEquals(ErrorCode.OK, subscriber.fault());
        assertEquals(ErrorCode.OK, alone.fault());
        assertEquals(2, subscriber.nextOffset(TOPIC, 0));
        assertEquals(2, alone.nextOffset(TOPIC, 0));
    }

    @Test
    void shouldWaitAfterARestoreThatHasTakenUnreadMessages()
    {
        broker.store(0, "a");
        final SimulatedStorageIo backup = broker.disk.copy();
        broker.store(0, "b", "c");
        open(member().creditBytes(1).returnsCredit(true));
        pollMs(10);
        subscriber.returnCredit(TOPIC, 0, 1_000);
        passMs(10, () -> subscriber.poll(collect, 0));
        passMs(10, () -> subscriber.poll(collect, 1));
        broker.restartFrom(backup);
        broker.store(0, "d");
        pollMs(4_000);

        assertEquals(List.of("0:a", "0:b"), messages);
        assertEquals(ErrorCode.WAITS_AFTER_LOSS, subscriber.fault());
    }

    @Test
    void shouldLetTheNextMemberWaitAfterALossAlsoAfterARestartOfTheBroker()
    {
        loseUnreadMessage();
        subscriber.close();
        broker.restartFrom(broker.disk.copy());
        admin((admin) -> assertEquals(
            List.of(new WaitingQueue("g", "orders", 0, 0, ErrorCode.WAITS_AFTER_LOSS)), admin.listWaitingQueues()));

        open(member());
        pollMs(14_000);
        assertEquals(List.of("0:a"), messages);
        assertEquals(ErrorCode.WAITS_AFTER_LOSS, subscriber.fault());

        admin((admin) -> admin.resetOffsets("g", "orders", 0));
        pollMs(7_000);
        assertEquals(List.of("0:a", "0:c"), messages);
        admin((admin) -> assertEquals(List.of(), admin.listWaitingQueues()));
    }

    @Test
    void shouldEndAStoredWaitWithTheCommitOfAMemberThatSkips()
    {
        loseUnreadMessage();
        subscriber.close();

        open(member().skipGaps(true).commitsDelivered(true));
        pollMs(14_000);
        assertEquals(List.of("0:a", "0:c"), messages);
        admin((admin) -> assertEquals(List.of(), admin.listWaitingQueues()));
    }

    private void loseUnreadMessage()
    {
        broker.store(0, "a", "b");
        open(member());
        passMs(10, () -> subscriber.poll(collect, 1));
        cutAll();
        recreateWith("c");
        pollMs(4_000);
    }

    @Test
    void shouldWaitAfterTheDeletionOfUnreadMessagesUntilTheGroupIsReset()
    {
        loseUnreadMessage();
        assertEquals(List.of("0:a"), messages);
        assertEquals(ErrorCode.WAITS_AFTER_LOSS, subscriber.fault());

        admin((admin) -> admin.resetOffsets("g", "orders", 0));
        pollMs(2_000);
        assertEquals(List.of("0:a", "0:c"), messages);
        assertEquals(ErrorCode.OK, subscriber.fault());
    }

    @Test
    void shouldReadARecreatedTopicIfNoMessageWasUnread()
    {
        broker.store(0, "a");
        open(member());
        pollMs(10);
        recreateWith("b");
        pollMs(4_000);

        assertEquals(List.of("0:a", "0:b"), messages);
    }

    @Test
    void shouldFailASearchThatWouldLeaveOutADamagedMessage()
    {
        damageSecondMessage();

        admin((admin) -> assertCode(ErrorCode.CORRUPT, () -> admin.backlog(TOPIC, 0, 1)));
        admin((admin) ->
            assertCode(ErrorCode.CORRUPT, () -> admin.queryMessage("orders", "k", 32, 0, Long.MAX_VALUE)));
    }

    private static Subscription member()
    {
        return new Subscription().topic("orders").group("g").commitsDelivered(true);
    }

    /** Without a listener. */
    private void open(final Subscription subscription)
    {
        client = null == client ? client() : client;
        subscriber = client.addSubscriber(subscription);
        subscriber.awaitConnected(TIMEOUT);
    }

    private void admin(final Consumer<Admin> action)
    {
        try (Admin admin = broker.admin())
        {
            action.accept(admin);
        }
    }

    private List<WaitingQueue> waits()
    {
        try (Admin admin = broker.admin())
        {
            return admin.listWaitingQueues();
        }
    }

    private void recreateWith(final String body)
    {
        admin((admin) ->
        {
            admin.deleteTopic("orders");
            admin.createTopic("orders", 4);
        });
        broker.store(0, body);
    }

    private void damageSecondMessage()
    {
        for (final String body : List.of("a", "b", "c"))
        {
            broker.store("orders", new OutgoingMessage().queueId(0).keys(bytes("k"), 0, 1).body(bytes(body), 0, 1));
        }
        damagedPosition = broker.stored("orders").get(1).record().position();
        admin((admin) -> admin.createTopic("filler", 1));
        final OutgoingMessage filler = new OutgoingMessage().body(bytes("x".repeat(200_000)), 0, 200_000);
        broker.store("filler", filler, filler, filler, filler, filler, filler);
        broker.restart((ctx) -> ctx.set(BrokerContext.CHECKPOINT_LENGTH, 1024L).errorHandler(brokerErrors::add));
        passMs(5_000);
        flipBit();
    }

    private void flipBit()
    {
        final Path segment = broker.disk.files().stream()
            .filter((file) -> file.endsWith("commitlog/" + "0".repeat(20))).findFirst().orElseThrow();
        broker.disk.flipBit(segment, damagedPosition + 40, 0);
    }

    private void keepLittle()
    {
        broker.restart((ctx) -> ctx.set(BrokerContext.CHECKPOINT_LENGTH, 1024L)
            .journal().set(JournalContext.RETENTION_LENGTH, 4L * MAX_MESSAGE_LENGTH));
    }

    private void expire()
    {
        broker.store(1, Collections.nCopies(6, "x".repeat(MAX_MESSAGE_LENGTH)).toArray(String[]::new));
        passMs(5_000);
        // The log since the older of two snapshots always stays.
        broker.store(1, "x".repeat(MAX_MESSAGE_LENGTH));
        passMs(5_000);
        admin((admin) -> assertEquals(2, admin.queueOffsets("orders", 0).minOffset()));
    }
}
