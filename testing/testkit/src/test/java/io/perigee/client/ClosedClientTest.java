package io.perigee.client;

import io.perigee.client.internal.shared.BorrowedTransport;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

import static io.perigee.protocol.ErrorCode.CLIENT_CLOSED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ClosedClientTest extends ClientFixture
{
    private final UnsafeBuffer body = bytes("a");
    private int releaseCount;
    private final PerigeeClient client = PerigeeClient.connect(context.set(ClientContext.CLOSE_TIMEOUT, 0L)
        .transport(null).transportLauncher(() -> new BorrowedTransport(this, () -> releaseCount++)));

    @Test
    void shouldClosePublisherAndAnswerItsSends()
    {
        final List<ErrorCode> codes = new ArrayList<>();
        final Publisher publisher = publisher().ackHandler((s, n, code, q, o, p, l) -> codes.add(ErrorCode.of(code)));
        assertTrue(publisher.offer(body, 0, 1) > 0);
        client.close();

        assertEquals(Publisher.CLOSED, publisher.offer(body, 0, 1));
        assertEquals(Publisher.CLOSED, publisher.tryClaim(1, new MessageClaim()));
        assertEquals(Publisher.CLOSED, publisher.recall(1, 1));
        assertEquals(Publisher.CLOSED, client.addPublisher("orders", 0).offer(body, 0, 1));
        assertTrue(publisher.isClosed() && !publisher.isConnected());
        publisher.poll();
        assertEquals(List.of(ErrorCode.OUTCOME_UNKNOWN), codes);
        assertEquals(CLIENT_CLOSED, publisher.fault());
    }

    @Test
    void shouldCloseReaders()
    {
        broker.store(0, "a");
        final Processor processor = client.addProcessor(new Subscription().topic("orders").group("g"));
        final Responder responder = client.addResponder(new Subscription().topic("orders"));
        final List<Subscriber> subscribers = List.of(responder.subscriber(),
            client.addSubscriber(new Subscription().topic("orders").inLogOrder()));
        processor.awaitConnected(TIMEOUT);
        subscribers.forEach((subscriber) -> subscriber.awaitConnected(TIMEOUT));
        client.close();

        assertTrue(processor.isClosed() && responder.isClosed());
        assertEquals(0, processor.poll((input, step) -> {}, 1));
        assertEquals(CLIENT_CLOSED, processor.fault());
        for (final Subscriber subscriber : subscribers)
        {
            assertTrue(subscriber.isClosed() && !subscriber.isConnected());
            assertEquals(0, subscriber.poll((message) -> {}, 1));
            assertEquals(CLIENT_CLOSED, subscriber.fault());
        }
    }

    @Test
    void shouldEndPendingRequestsAndTransactions()
    {
        final RecordedOutcomes outcomes = new RecordedOutcomes();
        final Requester requester = client.addRequester("orders", "", TIMEOUT);
        final TransactionPublisher transactions = client.addTransactionPublisher("orders", "", "g", outcomes);
        requester.awaitConnected(TIMEOUT);
        transactions.awaitConnected(TIMEOUT);
        assertTrue(requester.request(0, body, 0, 1) > 0 && transactions.prepare(0, body, 0, 1) > 0);
        assertCode(ErrorCode.OUTCOME_UNKNOWN, client::close);

        assertEquals(Publisher.CLOSED, requester.request(0, body, 0, 1));
        assertEquals(Publisher.CLOSED, transactions.prepare(0, body, 0, 1));
        assertTrue(requester.isClosed() && transactions.isClosed());
        requester.poll(outcomes, 1);
        transactions.poll();
        assertEquals(List.of(ErrorCode.OUTCOME_UNKNOWN, CLIENT_CLOSED), outcomes.codes);
    }

    @Test
    void shouldFailAdministrativeCallsAtOnce()
    {
        final Admin admin = client.admin();
        final AdminRequest request = admin.requestTopic("orders");
        final long startNs = simulation.nowNs();
        client.close();

        admin.poll();
        assertEquals(CLIENT_CLOSED, request.status());
        assertCode(CLIENT_CLOSED, admin::listTopics);
        assertCode(CLIENT_CLOSED, admin::brokers);
        assertEquals(startNs, simulation.nowNs());
    }

    @Test
    void shouldKeepTheTransportUntilARunningHandlerReturns()
    {
        inHandler(client.addSubscriber(new Subscription().topic("orders")), () ->
        {
            CompletableFuture.runAsync(client::close).join();
            client.close();
            assertEquals(0, releaseCount);
        });
        assertEquals(1, releaseCount);
    }

    @Test
    void shouldKeepTheTransportUntilAClaimEnds()
    {
        final MessageClaim claim = new MessageClaim();
        assertTrue(publisher().tryClaim(8, claim) > 0);
        client.close();
        assertEquals(0, releaseCount);
        assertEquals(Publisher.CLOSED, claim.commit());
        assertEquals(1, releaseCount);
    }

    @Test
    void shouldRejectSecondThreadDuringACallOnly()
    {
        final Subscriber subscriber = client.addSubscriber(new Subscription().topic("orders"));
        inHandler(subscriber, () -> assertRejected(() -> subscriber.poll(null, 0), subscriber::close));
        assertFalse(subscriber.isClosed());

        final Publisher publisher = publisher();
        publisher.ackHandler(
            (s, n, c, q, o, p, l) -> assertRejected(publisher::poll, () -> publisher.offer(body, 0, 1)));
        assertTrue(CompletableFuture.supplyAsync(() -> publisher.offer(body, 0, 1)).join() > 0);
        assertTrue(publisher.awaitAnswers(TIMEOUT));
    }

    private static void assertRejected(final Runnable... calls)
    {
        for (final Runnable call : calls)
        {
            final String text = assertThrows(CompletionException.class, CompletableFuture.runAsync(
                call, (task) -> new Thread(task, "second").start())::join).getMessage();
            assertTrue(text.contains(ErrorCode.CONCURRENT_USE.label()) && text.contains("'second'"), text);
        }
    }

    private Publisher publisher()
    {
        final Publisher publisher = client.addIdempotentPublisher("orders", "", 0);
        publisher.awaitConnected(TIMEOUT);
        return publisher;
    }

    private void inHandler(final Subscriber subscriber, final Runnable action)
    {
        broker.store(0, "a");
        subscriber.awaitConnected(TIMEOUT);
        passMs(50, () -> subscriber.poll(null, 0));
        assertEquals(1, subscriber.poll((message) -> action.run(), 1));
    }
}
