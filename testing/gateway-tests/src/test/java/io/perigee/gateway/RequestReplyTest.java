package io.perigee.gateway;

import io.perigee.client.Responder;
import io.perigee.client.Subscription;
import io.perigee.process.Await;
import org.agrona.concurrent.UnsafeBuffer;
import org.apache.rocketmq.client.producer.RequestCallback;
import org.apache.rocketmq.client.utils.MessageUtil;
import org.apache.rocketmq.common.message.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;

@Tag("system")
@Timeout(60)
class RequestReplyTest implements RequestCallback
{
    private static final byte[] ANSWER = "answer ".repeat(1_000).getBytes(UTF_8);
    private static final long TIMEOUT_MS = 30_000;

    private final GatewayFixture fixture = GatewayFixture.shared();
    private final String topic = fixture.newTopic(1);
    private final CompletableFuture<Message> reply = new CompletableFuture<>();

    @Test
    void shouldReplyBetweenRocketMqClients() throws Exception
    {
        fixture.producer().request(new Message(topic, new byte[1]), this, TIMEOUT_MS);

        replyWithRocketMq();

        assertArrayEquals(ANSWER, reply.get().getBody());
    }

    @Test
    void shouldGetReplyOfNativeResponder() throws Exception
    {
        fixture.producer().request(new Message(topic, new byte[1]), this, TIMEOUT_MS);

        try (Responder responder = fixture.client().addResponder(new Subscription().topic(topic).fromEarliest()))
        {
            Await.until(() ->
            {
                responder.poll((request) -> responder.reply(request, new UnsafeBuffer(ANSWER), 0, ANSWER.length), 1);
                return reply.isDone();
            });
        }
        assertArrayEquals(ANSWER, reply.get().getBody());
    }

    @Test
    void shouldReplyToNativeRequester() throws Exception
    {
        final var requester = new io.perigee.client.producer.DefaultMQProducer("requesters");
        requester.setNamesrvAddr(fixture.nameServer());
        requester.start();
        try
        {
            final FutureTask<byte[]> answer = new FutureTask<>(() ->
                requester.request(new io.perigee.common.message.Message(topic, new byte[1]), TIMEOUT_MS).getBody());
            new Thread(answer).start();

            replyWithRocketMq();

            assertArrayEquals(ANSWER, answer.get());
        }
        finally
        {
            requester.shutdown();
        }
    }

    /**
     * Client 5.3.3 also calls this without a message, when the request is stored.
     */
    @Override
    public void onSuccess(final Message message)
    {
        if (null != message)
        {
            reply.complete(message);
        }
    }

    @Override
    public void onException(final Throwable failure)
    {
        reply.completeExceptionally(failure);
    }

    private void replyWithRocketMq() throws Exception
    {
        fixture.producer().send(MessageUtil.createReplyMessage(fixture.pull(topic, 0), ANSWER));
    }
}
