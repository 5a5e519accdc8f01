package io.perigee.client;

import com.sun.management.ThreadMXBean;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.Lane;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.management.ManagementFactory;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

/**
 * Counts the bytes that this thread allocates in calls of the client, while the broker is paused.
 */
class AllocationTest extends ClientFixture
{
    private static final int WINDOW = 1_000;
    private static final int WINDOWS = 20;

    private final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();
    private final UnsafeBuffer body = new UnsafeBuffer(new byte[100]);
    private final OutgoingMessage message = new OutgoingMessage();
    private final MessageClaim claim = new MessageClaim();
    private final StringBuilder trace = new StringBuilder();
    private final TraceParent parent = new TraceParent();
    private long handled;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldPublishWithoutAllocating(final boolean isIdempotent)
    {
        final Publisher publisher =
            isIdempotent ? client().addIdempotentPublisher("orders", "", 0) : client().addPublisher("orders", 0);
        publisher.ackHandler((sequence, count, status, queueId, queueOffset, position, length) -> handled += count);
        publisher.awaitConnected(TIMEOUT);

        assertNoAllocation(() -> allocatedBy(() -> offerWindow(publisher)) + allocatedBy(() ->
        {
            while (link(Lane.REQUEST).hasUnread())
            {
                publisher.poll();
            }
        }));
    }

    @Test
    void shouldFeedWithoutAllocating()
    {
        final Feed feed = client().addFeed("xnas", "orders");
        feed.awaitPosition(TIMEOUT);

        assertNoAllocation(() -> allocatedBy(() ->
        {
            // Each tenth position follows a gap.
            for (int i = 0; i < WINDOW; i++)
            {
                feed.tryOffer(++handled + handled / 10, message.body(body, 0, 100));
            }
        }) + allocatedBy(() ->
        {
            while (link(Lane.REQUEST).hasUnread())
            {
                feed.poll();
            }
        }));
        assertEquals(handled + handled / 10, feed.position());
    }

    @Test
    void shouldOfferStepsWithoutAllocating()
    {
        final Publisher publisher = client().addIdempotentPublisher("orders", "", 0);
        publisher.ackHandler((sequence, count, status, queueId, queueOffset, position, length) -> handled += count);
        publisher.awaitConnected(TIMEOUT);
        final PublishedTopic topic = publisher.topic();
        final Step step = new Step();

        assertNoAllocation(() -> allocatedBy(() ->
        {
            for (int i = 0; i < WINDOW; i++)
            {
                step.clear().expectEnd(topic, 2, 0).send(topic, 0, body, 0, 8).send(topic, 1, body, 0, 8);
                publisher.offer(step);
            }
        }) + allocatedBy(() ->
        {
            while (link(Lane.REQUEST).hasUnread())
            {
                publisher.poll();
            }
        }));
    }

    @Test
    void shouldDelayAndRecallWithoutAllocating()
    {
        final Publisher publisher = client().addIdempotentPublisher("orders", "", 0);
        publisher.ackHandler((sequence, count, status, queueId, queueOffset, position, length) -> handled += count);
        publisher.awaitConnected(TIMEOUT);
        message.body(body, 0, 100).delayMs(1);

        assertNoAllocation(() -> allocatedBy(() ->
        {
            for (int i = 0; i < WINDOW; i += 2)
            {
                publisher.offer(message);
                publisher.recall(1, 1);
            }
        }) + allocatedBy(() ->
        {
            while (link(Lane.REQUEST).hasUnread())
            {
                publisher.poll();
            }
        }));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldSubscribeWithoutAllocating(final boolean isInLogOrder)
    {
        final Publisher publisher = other.addPublisher("orders", 0);
        final Subscription orders = new Subscription().topic("orders").queue(0);
        final Subscriber subscriber =
            client().addSubscriber(isInLogOrder ? orders.inLogOrder() : orders.group("g").commitsDelivered(true));
        final MessageHandler handler =
            (record) -> handled += record.bodyLength() > 0 && isInLogOrder == subscriber.putBookmark(body, 0) ? 1 : 0;
        publisher.awaitConnected(TIMEOUT);
        subscriber.awaitConnected(TIMEOUT);

        assertNoAllocation(() ->
        {
            offerWindow(publisher);
            publisher.awaitAnswers(TIMEOUT);
            passMs(50);
            return allocatedBy(() ->
            {
                while (link(Lane.DELIVERY).hasUnread())
                {
                    subscriber.poll(handler, 3);
                }
            });
        });
    }

    @Test
    void shouldConflateWithoutAllocating()
    {
        broker.admin().keepLastValues("orders", WINDOW, 0);
        final Publisher publisher = other.addPublisher("orders", 0);
        final Subscriber subscriber =
            client().addSubscriber(new Subscription().topic("orders").queue(0).conflate(1 << 20));
        final MessageHandler handler = (record) -> handled++;
        final UnsafeBuffer key = new UnsafeBuffer(new byte[Integer.BYTES]);
        publisher.awaitConnected(TIMEOUT);
        subscriber.awaitConnected(TIMEOUT);

        assertNoAllocation(() ->
        {
            for (int i = 0; i < WINDOW; i++)
            {
                key.putInt(0, i);
                publisher.offer(message.keys(key, 0, Integer.BYTES).body(body, 0, 100));
            }
            publisher.awaitAnswers(TIMEOUT);
            passMs(50);
            return allocatedBy(() ->
            {
                while (link(Lane.DELIVERY).hasUnread())
                {
                    subscriber.poll(handler, 3);
                }
            });
        });
    }

    @Test
    void shouldWatchWithoutAllocating()
    {
        final Publisher publisher = other.addPublisher("orders", 0);
        final Subscriber subscriber = client().addSubscriber(new Subscription().topic("orders").queue(0).keys("a"));
        final MessageHandler handler = (record) -> handled++;
        publisher.awaitConnected(TIMEOUT);
        subscriber.watch("orders", "fx.>");
        subscriber.awaitConnected(TIMEOUT);

        assertNoAllocation(() ->
        {
            for (int i = 0; i < WINDOW; i++)
            {
                publisher.offer(message.keys(bytes("fx." + i), 0, 4).body(body, 0, 100));
            }
            publisher.awaitAnswers(TIMEOUT);
            passMs(50);
            return allocatedBy(() ->
            {
                while (link(Lane.DELIVERY).hasUnread())
                {
                    subscriber.poll(handler, 3);
                }
            });
        });
    }

    @Test
    void shouldCarryATraceParentWithoutAllocating()
    {
        final Publisher publisher = other.addPublisher("orders", 0);
        final Subscriber subscriber = client().addSubscriber(new Subscription().topic("orders").queue(0));
        final MessageHandler handler =
            (record) -> handled += parent.readFrom(record) && 1 + handled % WINDOW == parent.parentId() ? 1 : 0;
        publisher.awaitConnected(TIMEOUT);
        subscriber.awaitConnected(TIMEOUT);

        assertNoAllocation(() ->
        {
            final long offering = allocatedBy(() ->
            {
                for (int i = 1; i <= WINDOW; i++)
                {
                    publisher.offer(parent.set(1, 2, i, 0).writeTo(message.clear()).body(body, 0, 100));
                }
            });
            publisher.awaitAnswers(TIMEOUT);
            return offering + allocatedBy(() ->
            {
                while (link(Lane.DELIVERY).hasUnread())
                {
                    subscriber.poll(handler, 3);
                }
            });
        });
    }

    @Test
    void shouldRequestAndReplyWithoutAllocating()
    {
        final Responder responder = other.addResponder(new Subscription().topic("orders").queue(0));
        final Requester requester = client().addRequester("orders", "", TIMEOUT);
        final MessageHandler echo = (request) -> responder.reply(request, body, 0, 100);
        final ReplyHandler handler = new ReplyHandler()
        {
            @Override
            public void onReply(final long requestId, final RecordView reply)
            {
                handled++;
            }

            @Override
            public void onFailure(final long requestId, final ErrorCode code)
            {
                fail(code.label());
            }
        };
        responder.awaitConnected(TIMEOUT);
        requester.awaitConnected(TIMEOUT);

        assertNoAllocation(() -> allocatedByWindow(() -> requester.request(0, body, 0, 100)) +
            allocatedByWindow(() -> responder.poll(echo, 10)) + allocatedByWindow(() -> requester.poll(handler, 10)));
    }

    @Test
    void shouldNotAllocateForTransactions()
    {
        final TransactionPublisher publisher = client().addTransactionPublisher("orders", "", "shop",
            new TransactionHandler()
            {
                @Override
                public TransactionDecision onPrepared(final long sequence, final long transactionId)
                {
                    return TransactionDecision.COMMIT;
                }

                @Override
                public void onFailure(final long sequence, final ErrorCode status)
                {
                    fail(status.label());
                }

                @Override
                public TransactionDecision onCheck(final TransactionInfo transaction, final RecordView record)
                {
                    return fail("no transaction is left open");
                }

                @Override
                public void onEnded(final long transactionId, final boolean isCommit, final ErrorCode status)
                {
                    handled++;
                }
            });
        publisher.awaitConnected(TIMEOUT);
        final Runnable poll = publisher::poll;

        assertNoAllocation(() ->
        {
            final long end = handled + WINDOW;
            long allocated = allocatedByWindow(() -> assertTrue(publisher.prepare(0, body, 0, 100) > 0));
            while (handled < end)
            {
                allocated += allocatedByWindow(poll);
            }
            return allocated;
        });
    }

    @Test
    void shouldReadTheCountersWithoutAllocating()
    {
        final PerigeeClient client = client();
        final ClientCounters counters = client.counters();
        final Publisher publisher = client.addPublisher("orders", 0);
        client.addSubscriber(new Subscription().topic("orders"));
        publisher.awaitConnected(TIMEOUT);
        publisher.offer(body, 0, 100);

        assertNoAllocation(() -> allocatedByWindow(() -> handled += counters.inFlight() + counters.backPressured() +
            counters.refusals() + counters.reconnects() + counters.lag() + counters.lagBytes()));
    }

    private long allocatedByWindow(final Runnable call)
    {
        return allocatedBy(() ->
        {
            for (int i = 0; i < WINDOW; i++)
            {
                call.run();
            }
        });
    }

    private void offerWindow(final Publisher publisher)
    {
        for (int i = 0; i < WINDOW; i += 4)
        {
            publisher.offer(body, 0, 100);
            publisher.offer(body, 0, 100);
            trace.setLength(0);
            publisher.offer(message.clear().property("trace", trace.append(i)).body(body, 0, 100));
            publisher.tryClaim(100, claim);
            claim.commit();
        }
    }

    /** The least of some rounds: when a method is due for the compiler, this thread loads its signature's classes. */
    private void assertNoAllocation(final LongSupplier window)
    {
        network.tap((from, to, buffer, offset, length) -> {});
        final long allocated = LongStream.generate(() -> LongStream.generate(window).limit(WINDOWS).sum())
            .limit(4).min().orElseThrow();

        assertEquals(4 * WINDOWS * WINDOW, handled);
        assertTrue(allocated < 250, allocated + " bytes were allocated");
    }

    private long allocatedBy(final Runnable calls)
    {
        broker.actor().pause(1);
        final long before = threads.getCurrentThreadAllocatedBytes();
        calls.run();
        final long allocated = threads.getCurrentThreadAllocatedBytes() - before;
        passMs(50);
        return allocated;
    }
}
