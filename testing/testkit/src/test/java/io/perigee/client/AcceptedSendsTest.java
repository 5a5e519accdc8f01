package io.perigee.client;

import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Each send that an offer has accepted is stored, or the program gets its failure. */
class AcceptedSendsTest extends ClientFixture
{
    private final UnsafeBuffer body = bytes("a");
    private final PerigeeClient client = client();

    @Test
    void shouldRepeatLostSendsBeforeAPublisherCloses()
    {
        offerAndLose().close();
        assertEquals(3, broker.stored("orders").size());
    }

    @Test
    void shouldRepeatLostSendsBeforeTheClientCloses()
    {
        final Publisher publisher = offerAndLose();
        client.close();
        assertEquals(3, broker.stored("orders").size());
        assertEquals(ErrorCode.CLIENT_CLOSED, publisher.fault());
    }

    @Test
    void shouldPollThePublisherOfAnIdleThreadWhenTheClientCloses()
    {
        final Publisher publisher = publisher(0);
        assertTrue(CompletableFuture.supplyAsync(() -> publisher.offer(body, 0, 1)).join() > 0);
        cutAll();
        client.close();
        assertEquals(1, broker.stored("orders").size());
    }

    @Test
    void shouldThrowOnceForSendsThatStayUnanswered()
    {
        final Publisher publisher = offerAndLose();
        broker.isSilent = true;
        final long startNs = simulation.nowNs();
        assertTrue(assertCode(ErrorCode.OUTCOME_UNKNOWN, publisher::close).getMessage()
            .contains("3 of the accepted sends to 'orders'"));
        assertEquals(context.closeTimeoutNs(), simulation.nowNs() - startNs, 1e7);
        assertTrue(publisher.isClosed());
        publisher.close();
        client.close();
    }

    @Test
    void shouldNotWaitInCloseNow()
    {
        final List<ErrorCode> codes = new ArrayList<>();
        final Publisher publisher = offerAndLose().ackHandler((s, n, c, q, o, p, l) -> codes.add(ErrorCode.of(c)));
        final long startNs = simulation.nowNs();
        publisher.closeNow();
        assertEquals(startNs, simulation.nowNs());
        assertEquals(List.of(ErrorCode.OUTCOME_UNKNOWN), codes);
    }

    @Test
    void shouldReportRefusalsWithoutAnAckHandler()
    {
        final Publisher publisher = publisher(0);
        broker.admin().drainBroker();
        assertTrue(publisher.offer(body, 0, 1) > 0);
        assertFalse(publisher.awaitAnswers(TIMEOUT));
        assertEquals(ErrorCode.BROKER_DRAINED, publisher.fault());

        broker.admin().resumeBroker();
        assertTrue(publisher.offer(body, 0, 1) > 0 && publisher.awaitAnswers(TIMEOUT));
        assertEquals(ErrorCode.OK, publisher.fault());

        broker.admin().drainBroker();
        assertTrue(publisher.offer(body, 0, 1) > 0);
        assertCode(ErrorCode.BROKER_DRAINED, client::close);
    }

    @Test
    void shouldSendToThePublishersQueueUnlessAMessageNamesOne()
    {
        final Publisher publisher = publisher(2);
        final OutgoingMessage message = new OutgoingMessage().body(body, 0, 1);
        assertTrue(publisher.offer(message) > 0 && publisher.offer(new Step().send(publisher.topic(), message)) > 0);
        assertTrue(publisher.offer(message.queueId(0)) > 0);
        publisher.close();
        assertEquals(List.of(2, 2, 0), broker.stored("orders").stream().map((it) -> it.record().queueId()).toList());
    }

    @Test
    void shouldRefuseABatchForAnotherQueueThanItsMessagesName()
    {
        final Publisher publisher = publisher(0);
        final MessageBatch batch = new MessageBatch(256);
        final OutgoingMessage message = new OutgoingMessage().keys(body, 0, 1).body(body, 0, 1);
        batch.add(message.queueId(2));
        assertThrows(IllegalArgumentException.class, () -> batch.add(message.queueId(3)));
        assertThrows(IllegalArgumentException.class, () -> publisher.offerBatch(0, batch));
        assertTrue(publisher.offerBatch(2, batch) > 0);

        batch.clear().add(message.queueByKey());
        assertThrows(IllegalArgumentException.class, () -> publisher.offerBatch(0, batch));
        assertTrue(publisher.offerBatch(KeyQueues.indexOf("a", 4), batch) > 0);

        batch.clear().add(message.clear().topic(publisher.addTopic("fills")));
        assertThrows(IllegalArgumentException.class, () -> publisher.offerBatch(0, batch));
    }

    @Test
    void shouldPrepareAndCommitBeforeATransactionPublisherCloses()
    {
        transactions().close();
        assertEquals(1, broker.stored("orders").size());
    }

    @Test
    void shouldThrowForACommitThatNoHandlerHasSeenFail()
    {
        final TransactionPublisher publisher = transactions();
        assertTrue(publisher.commit(77));
        assertCode(ErrorCode.TRANSACTION_NOT_FOUND, client::close);
        assertEquals(1, broker.stored("orders").size());
    }

    @Test
    void shouldStoreRequestsAndRepliesBeforeTheirSendersClose()
    {
        final Requester requester = client.addRequester("orders", "", TIMEOUT);
        final Responder responder = client.addResponder(new Subscription().topic("orders"));
        requester.awaitConnected(TIMEOUT);
        assertTrue(requester.request(0, body, 0, 1) > 0);
        cutAll();
        requester.close();
        assertEquals(1, broker.stored("orders").size());

        responder.awaitConnected(TIMEOUT);
        while (0 == responder.poll((request) -> responder.reply(request, body, 0, 1), 1))
        {
            passMs(1);
        }
        cutAll();
        responder.close();
        assertEquals(1, broker.stored("%REPLY%").size());
    }

    @Test
    void shouldThrowForARefusedRequestThatNoPollHasReported()
    {
        final Requester requester = client.addRequester("orders", "", TIMEOUT);
        requester.awaitConnected(TIMEOUT);
        broker.admin().drainBroker();
        assertTrue(requester.request(0, body, 0, 1) > 0);
        assertCode(ErrorCode.BROKER_DRAINED, requester::close);
    }

    private Publisher publisher(final int queueId)
    {
        final Publisher publisher = client.addIdempotentPublisher("orders", "", queueId);
        publisher.awaitConnected(TIMEOUT);
        return publisher;
    }

    private Publisher offerAndLose()
    {
        final Publisher publisher = publisher(0);
        for (int i = 0; i < 3; i++)
        {
            assertTrue(publisher.offer(body, 0, 1) > 0);
        }
        cutAll();
        return publisher;
    }

    /** One transaction is offered, and is committed when it is prepared. */
    private TransactionPublisher transactions()
    {
        final TransactionPublisher sender = client.addTransactionPublisher("orders", "", "g", new CommittingHandler());
        sender.awaitConnected(TIMEOUT);
        assertTrue(sender.prepare(0, body, 0, 1) > 0);
        return sender;
    }
}
