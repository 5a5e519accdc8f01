package io.perigee.client.internal.classic.producer;

import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.ScriptedNameServers;
import io.perigee.client.ScriptedNameServers.Mode;
import io.perigee.client.exception.MQBrokerException;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.producer.MessageQueueSelector;
import io.perigee.client.producer.SendCallback;
import io.perigee.client.producer.SendResult;
import io.perigee.client.producer.SendStatus;
import io.perigee.client.producer.selector.SelectMessageQueueByHash;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageBatch;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.remoting.exception.RemotingTimeoutException;
import io.perigee.remoting.exception.RemotingTooMuchRequestException;
import io.perigee.remoting.protocol.ResponseCode;
import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MessageSenderTest
{
    private static final byte[] BODY = {1, 2, 3};
    private static final long TIMEOUT_MS = 5000;

    private final DefaultMQProducer settings = new DefaultMQProducer("group");
    private final FakePublisher publisher = new FakePublisher();
    private final ScriptedNameServers servers = new ScriptedNameServers();
    private ClientInstance instance;
    private MessageSender sender;
    private volatile boolean isOpened;

    @AfterEach
    void after()
    {
        if (null != sender)
        {
            settings.setSendMsgTimeout(1);
            sender.close();
            assertEquals(isOpened, publisher.isClosed);
        }
    }

    @Test
    void shouldReturnLocationOfMessage() throws Exception
    {
        start(true);
        final Message message = new Message("TopicTest", "TagA", "k1", BODY);

        final SendResult first = sender.send(message, Destination.ANY, TIMEOUT_MS);
        final SendResult second = sender.send(new Message("TopicTest", BODY), Destination.ANY, TIMEOUT_MS);

        assertEquals(0, first.getQueueOffset());
        assertEquals(1, second.getQueueOffset());
        assertEquals(message.getProperty("UNIQ_KEY"), first.getMsgId());
        assertEquals((first.getMessageQueue().getQueueId() + 1) % 4, second.getMessageQueue().getQueueId());
    }

    @Test
    void shouldSendToTheGivenOrSelectedQueue() throws Exception
    {
        start(true);
        final Message message = new Message("TopicTest", BODY);

        assertEquals(3, sender.send(message, Destination.queue(new MessageQueue("TopicTest", FakePublisher.BROKER, 3)),
            TIMEOUT_MS).getMessageQueue().getQueueId());
        assertEquals(2, sender.send(message, Destination.selected(new SelectMessageQueueByHash(), message, 6),
            TIMEOUT_MS).getMessageQueue().getQueueId());
        assertThrows(MQClientException.class, () ->
            sender.send(message, Destination.queue(new MessageQueue("Other", FakePublisher.BROKER, 0)), TIMEOUT_MS));
        assertThrows(MQClientException.class, () ->
            sender.send(message, Destination.queue(new MessageQueue("TopicTest", "b9", 0)), TIMEOUT_MS));
        assertThrows(MQClientException.class, () ->
            sender.send(message, Destination.selected((queues, msg, arg) -> null, message, 6), TIMEOUT_MS));
    }

    @Test
    void shouldSendABatchAsOne() throws Exception
    {
        start(true);
        final List<Message> messages = List.of(new Message("TopicTest", BODY), new Message("TopicTest", BODY));

        final SendResult batch = sender.send(MessageBatch.generateFromList(messages), Destination.ANY, TIMEOUT_MS);
        final SendResult next = sender.send(new Message("TopicTest", BODY), Destination.ANY, TIMEOUT_MS);

        assertEquals(2, batch.getMsgId().split(",").length);
        assertEquals(0, batch.getQueueOffset());
        assertEquals(2, next.getQueueOffset());
        assertEquals(2, publisher.taken.get(0).messageCount());
    }

    @Test
    void shouldRefuseABatchThatIsTooLong() throws Exception
    {
        settings.setMaxMessageSize(1000);
        start(true);
        final List<Message> messages = new ArrayList<>();
        for (int i = 0; i < 10; i++)
        {
            messages.add(new Message("TopicTest", new byte[100]));
        }

        assertEquals(ResponseCode.MESSAGE_ILLEGAL, assertThrows(MQClientException.class, () ->
            sender.send(MessageBatch.generateFromList(messages), Destination.ANY, TIMEOUT_MS)).getResponseCode());
        assertThrows(MQClientException.class, () -> settings.send(List.of()));
    }

    @Test
    void shouldCallBack() throws Exception
    {
        start(true);
        final Outcomes outcomes = new Outcomes();

        sender.sendAsync(new Message("TopicTest", BODY), Destination.ANY, TIMEOUT_MS, outcomes);
        assertInstanceOf(SendResult.class, outcomes.next());

        sender.sendAsync(new Message("TopicTest", null), Destination.ANY, TIMEOUT_MS, outcomes);
        assertEquals(ResponseCode.MESSAGE_ILLEGAL,
            assertInstanceOf(MQClientException.class, outcomes.next()).getResponseCode());
    }

    @Test
    void shouldNotWaitForTheRouteInAnAsynchronousSend()
    {
        servers.modes.put(9876, Mode.HAS_JUST_STARTED);
        start(true);
        final Outcomes outcomes = new Outcomes();
        final Message message = new Message("TopicTest", BODY);
        final long startNs = System.nanoTime();
        sender.sendAsync(message, Destination.selected(new SelectMessageQueueByHash(), message, 6), 60_000, outcomes);

        assertTrue(System.nanoTime() - startNs < TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS));
        assertTrue(outcomes.queue.isEmpty());
    }

    @Test
    void shouldSelectByTheMessageAsItWasAtTheCall() throws Exception
    {
        start(true);
        final Outcomes outcomes = new Outcomes();
        final Message reused = new Message("TopicTest", BODY);
        final MessageQueueSelector byKey = (queues, msg, arg) -> queues.get(Integer.parseInt(msg.getKeys()));
        reused.setKeys("1");
        final Destination deferred = Destination.selected(byKey, reused, null).snapshot();
        sender.sendAsync(reused, Destination.selected(byKey, reused, null), TIMEOUT_MS, outcomes);
        reused.setKeys("2");

        assertEquals(1, ((SendResult)outcomes.next()).getMessageQueue().getQueueId());
        assertEquals(1, deferred.queue("TopicTest", sender.queues("TopicTest", TIMEOUT_MS, true)).getQueueId());
    }

    @Test
    void shouldNotCallBackInTheIoThreadIfTheExecutorRunsTasksInItsCaller() throws Exception
    {
        start(true);
        final ThreadPoolExecutor inCaller = new ThreadPoolExecutor(
            1, 1, 0, TimeUnit.SECONDS, new SynchronousQueue<>(), (task, executor) -> task.run());
        inCaller.shutdown();
        sender.callbackExecutor(inCaller);
        final Outcomes outcomes = new Outcomes();
        sender.sendAsync(new Message("TopicTest", BODY), Destination.ANY, TIMEOUT_MS, outcomes);

        assertInstanceOf(SendResult.class, outcomes.next());
        assertEquals("PerigeeCallback", outcomes.threadName);
    }

    @Test
    void shouldWrapOnlyARefusalThatOutlastsTheRetries()
    {
        publisher.status = ErrorCode.STORAGE_FULL;
        start(true);
        final Message message = new Message("TopicTest", BODY);

        final MQClientException ex =
            assertThrows(MQClientException.class, () -> sender.send(message, Destination.ANY, TIMEOUT_MS));
        assertInstanceOf(MQBrokerException.class, ex.getCause());
        assertEquals(ResponseCode.SERVICE_NOT_AVAILABLE, ex.getResponseCode());
        assertTrue(ex.getMessage().contains("Send [3] times") && ex.getMessage().contains("PG-3003"));
        assertThrows(MQBrokerException.class, () ->
            sender.send(message, Destination.selected(new SelectMessageQueueByHash(), message, 6), TIMEOUT_MS));
    }

    @Test
    void shouldRetryAnAddedResponseCodeButNoUnknownOutcome()
    {
        publisher.status = ErrorCode.DELAY_TOO_LONG;
        start(true);
        final Message message = new Message("TopicTest", BODY);
        assertThrows(MQBrokerException.class, () -> sender.send(message, Destination.ANY, TIMEOUT_MS));
        settings.addRetryResponseCode(ResponseCode.MESSAGE_ILLEGAL);
        assertThrows(MQClientException.class, () -> sender.send(message, Destination.ANY, TIMEOUT_MS));
        settings.addRetryResponseCode(ResponseCode.forError(ErrorCode.OUTCOME_UNKNOWN));
        publisher.status = ErrorCode.OUTCOME_UNKNOWN;
        assertThrows(MQBrokerException.class, () -> sender.send(message, Destination.ANY, TIMEOUT_MS));

        assertEquals(1 + 3 + 1, publisher.taken.size());
    }

    @Test
    void shouldSendAgainAfterAStatusOtherThanOkIfAsked() throws Exception
    {
        publisher.status = ErrorCode.SLAVE_NOT_AVAILABLE;
        start(true);
        final Message message = new Message("TopicTest", BODY);
        assertEquals(0, sender.send(message, Destination.ANY, TIMEOUT_MS).getQueueOffset());
        settings.setRetryAnotherBrokerWhenNotStoreOK(true);
        final SendResult last = sender.send(message, Destination.ANY, TIMEOUT_MS);

        assertEquals(SendStatus.SLAVE_NOT_AVAILABLE, last.getSendStatus());
        assertEquals(3, last.getQueueOffset());
    }

    @Test
    void shouldStoreADelayedMessageOnceSoThatItsHandleRecallsIt() throws Exception
    {
        publisher.status = ErrorCode.SLAVE_NOT_AVAILABLE;
        start(true);
        settings.setRetryAnotherBrokerWhenNotStoreOK(true);
        final Message message = new Message("TopicTest", BODY);
        message.setDelayTimeSec(30);

        assertEquals(SendStatus.SLAVE_NOT_AVAILABLE, sender.send(message, Destination.ANY, TIMEOUT_MS).getSendStatus());
        assertEquals(1, publisher.taken.size());
    }

    @Test
    void shouldAvoidSlowBrokersWithEitherSetter()
    {
        settings.setSendLatencyEnable(true);

        assertTrue(new LatencyFaults(settings).afterUnknownNs() > 0);
        assertTrue(settings.cloneClientConfig().isSendLatencyEnable());
    }

    @Test
    void shouldFinishPendingSendsInAnInterruptedShutdown() throws Exception
    {
        start(true);
        final Outcomes outcomes = new Outcomes();
        sender.sendAsync(new Message("TopicTest", BODY), Destination.ANY, TIMEOUT_MS, outcomes);
        Thread.currentThread().interrupt();
        sender.close();

        assertTrue(Thread.interrupted());
        assertInstanceOf(SendResult.class, outcomes.next());
    }

    @Test
    void shouldNotSendInAnInterruptedThread() throws Exception
    {
        start(true);
        final Message message = new Message("TopicTest", BODY);
        sender.send(message, Destination.ANY, TIMEOUT_MS);
        Thread.currentThread().interrupt();

        assertThrows(InterruptedException.class, () -> sender.send(message, Destination.ANY, TIMEOUT_MS));
        assertFalse(Thread.interrupted());
        assertEquals(1, sender.send(message, Destination.ANY, TIMEOUT_MS).getQueueOffset());
    }

    @Test
    void shouldRefuseTooManySends() throws Exception
    {
        settings.setBackPressureForAsyncSendNum(2);
        start(false);

        sender.sendOneway(new Message("TopicTest", BODY), Destination.ANY, TIMEOUT_MS);
        sender.sendOneway(new Message("TopicTest", BODY), Destination.ANY, TIMEOUT_MS);

        assertThrows(RemotingTooMuchRequestException.class, () ->
            sender.sendOneway(new Message("TopicTest", BODY), Destination.ANY, 20));
    }

    @Test
    void shouldLetACallbackSendWhileLaterCallbacksHoldAllRoom() throws Exception
    {
        settings.setBackPressureForAsyncSendNum(2);
        settings.setClientCallbackExecutorThreads(1);
        start(true);
        final CompletableFuture<Void> isCalled = new CompletableFuture<>();
        final CompletableFuture<Void> isFull = new CompletableFuture<>();
        final CompletableFuture<SendResult> chained = new CompletableFuture<>();
        final CompletableFuture<SendResult> first = sendAsync(new CompletableFuture<SendResult>()
        {
            @Override
            public boolean complete(final SendResult result)
            {
                isCalled.complete(null);
                isFull.join();
                Thread.currentThread().setName("of the application");
                sendAsync(chained);
                return super.complete(result);
            }
        });

        isCalled.get();
        sendAsync(new CompletableFuture<>());
        sendAsync(new CompletableFuture<>());
        isFull.complete(null);

        assertEquals(0, first.get().getQueueOffset());
        assertEquals(3, chained.get().getQueueOffset());
    }

    @Test
    void shouldKeepTheReserveFromAThreadWithTheNameOfCallbacks() throws Exception
    {
        settings.setBackPressureForAsyncSendNum(1);
        start(false);
        sender.sendOneway(new Message("TopicTest", BODY), Destination.ANY, TIMEOUT_MS);
        final FutureTask<Exception> refusal = new FutureTask<>(() -> assertThrows(RemotingTooMuchRequestException.class,
            () -> sender.sendOneway(new Message("TopicTest", BODY), Destination.ANY, 20)));

        new Thread(refusal, "PerigeeCallback").start();

        assertNotNull(refusal.get());
    }

    @Test
    void shouldTimeOut() throws Exception
    {
        start(false);

        // The first send waits for the queues of the topic.
        sender.sendOneway(new Message("TopicTest", BODY), Destination.ANY, TIMEOUT_MS);
        assertThrows(RemotingTimeoutException.class, () ->
            sender.send(new Message("TopicTest", BODY), Destination.ANY, 30));
    }

    @Test
    void shouldRefusePropertiesThatAreTooLong() throws Exception
    {
        start(true);
        final Message message = new Message("TopicTest", "", "k".repeat(20_000), BODY);
        message.putUserProperty("name", "v".repeat(20_000));

        assertEquals(ResponseCode.MESSAGE_ILLEGAL, assertThrows(MQClientException.class, () ->
            sender.send(message, Destination.ANY, TIMEOUT_MS)).getResponseCode());
    }

    @Test
    void shouldFailSendsThatAreSubmittedDuringTheShutdown() throws Exception
    {
        start(true);
        final EncodedMessage message = EncodedMessage.of(new Message("TopicTest", BODY), settings);
        final ProducerRoute route = new ProducerRoute("TopicTest");
        sender.close();
        final SendOperation send =
            new SendOperation(new SendOrigin(Long.MAX_VALUE), route, message, null, 0, 1, 0, Long.MAX_VALUE);
        instance.submit(send);

        assertInstanceOf(MQClientException.class, assertThrows(ExecutionException.class, send::get).getCause());
    }

    @Test
    void shouldNotWaitForRoutesAfterTheShutdown()
    {
        start(true);
        sender.close();
        final long startNs = System.nanoTime();
        assertThrows(MQClientException.class, () -> sender.queues("TopicTest", 2 * TIMEOUT_MS, true));

        assertTrue(System.nanoTime() - startNs < TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS));
    }

    @Test
    void shouldNotSendBeforeTheStart()
    {
        assertThrows(MQClientException.class, () -> settings.send(new Message("TopicTest", BODY)));
        assertThrows(MQClientException.class, () -> settings.fetchPublishMessageQueues("TopicTest"));
        settings.shutdown();
    }

    @Test
    void shouldNotStartWithoutANameServer()
    {
        settings.setNamesrvAddr(null);

        assertTrue(assertThrows(MQClientException.class, settings::start).getMessage()
            .contains("No name server address"));
    }

    private CompletableFuture<SendResult> sendAsync(final CompletableFuture<SendResult> outcome)
    {
        sender.sendAsync(new Message("TopicTest", BODY), Destination.ANY, TIMEOUT_MS, new SendCallback()
        {
            @Override
            public void onSuccess(final SendResult result)
            {
                outcome.complete(result);
            }

            @Override
            public void onException(final Throwable failure)
            {
                outcome.completeExceptionally(failure);
            }
        });
        return outcome;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldMakeACallerWaitThatIsFasterThanItsLink(final boolean isPaced) throws Exception
    {
        settings.setSendMsgTimeout(60_000);
        settings.setCompressMsgBodyOverHowmuch(Integer.MAX_VALUE);
        settings.setBackPressureForAsyncSendSize(MessageSender.DEFAULT_MAX_BYTES + (isPaced ? 0 : 1));
        start(false);
        final Message message = new Message("TopicTest", new byte[(int)SendPace.MIN_BYTES * 5 / 4]);
        final Outcomes outcomes = new Outcomes();

        sender.sendAsync(message, Destination.ANY, 60_000, outcomes);
        sender.sendAsync(message, Destination.ANY, 20, outcomes);

        assertEquals(isPaced, outcomes.queue.take().toString().contains("too many sends are in flight"));
    }

    private void start(final boolean isAnsweringAtOnce)
    {
        publisher.queueCounts.put("TopicTest", 4);
        publisher.isAnsweringAtOnce = isAnsweringAtOnce;
        servers.context.nanoClock(SystemNanoClock.INSTANCE);
        final PerigeeClient client = PerigeeClient.connect(servers.context);
        instance = new ClientInstance(client, new ProducerAgent(
            this::open, client::followRoutes, new LatencyFaults(settings), SystemNanoClock.INSTANCE));
        sender = new MessageSender(settings, instance, SystemNanoClock.INSTANCE);
    }

    private Publisher open(final String brokerName)
    {
        isOpened = true;
        return publisher;
    }

    private static final class Outcomes implements SendCallback
    {
        private final BlockingQueue<Object> queue = new ArrayBlockingQueue<>(10);
        private volatile String threadName;

        @Override
        public void onSuccess(final SendResult sendResult)
        {
            threadName = Thread.currentThread().getName();
            queue.add(sendResult);
        }

        @Override
        public void onException(final Throwable e)
        {
            queue.add(e);
        }

        Object next() throws InterruptedException
        {
            final Object outcome = queue.poll(TIMEOUT_MS, TimeUnit.MILLISECONDS);
            assertNotNull(outcome);
            return outcome;
        }
    }
}
