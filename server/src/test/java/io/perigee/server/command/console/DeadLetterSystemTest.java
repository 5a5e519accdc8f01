package io.perigee.server.command.console;

import io.perigee.client.Admin;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageExt;
import io.perigee.server.PerigeeServerContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

import static io.perigee.server.command.console.ConsoleFixture.JSON;
import static io.perigee.server.command.console.ConsoleFixture.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * The failed messages of a group in the console, and the resend of its dead letters.
 */
@Tag("system")
@Timeout(120)
class DeadLetterSystemTest
{
    private static final String HOST = "Host: localhost";
    private static final int DEAD_LETTER = -1;
    private static final int LAST_LEVEL = 18;

    private static ConsoleFixture fixture;

    @BeforeAll
    static void launch(@TempDir final Path directory) throws Exception
    {
        fixture = new ConsoleFixture(directory, new PerigeeServerContext().topic("orders", 1).topic("fills", 1));
    }

    @AfterAll
    static void close()
    {
        fixture.close();
    }

    @Test
    void shouldResendOnceAndOnlyToTheGroup() throws Exception
    {
        final String id = fixture.send(0, new Message("orders", "buy", "k1", "one".getBytes(UTF_8))).getMsgId();
        fixture.send(0, new Message("orders", "late".getBytes(UTF_8)));
        final AtomicBoolean isMended = new AtomicBoolean();
        final List<MessageExt> consumed = new CopyOnWriteArrayList<>();
        final DefaultMQPushConsumer consumer = consume((messages, context) ->
        {
            if (isMended.get())
            {
                consumed.addAll(messages);
                return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
            }
            context.setDelayLevelWhenNextConsume(null == messages.get(0).getKeys() ? LAST_LEVEL : DEAD_LETTER);
            return ConsumeConcurrentlyStatus.RECONSUME_LATER;
        });
        try (Admin admin = fixture.client.admin())
        {
            await(() -> counts(fixture.get("group?name=risk").at("/result")), "lag 0, waiting 1, dead 1"::equals);
            await(() -> counts(fixture.get("groups?name=risk").at("/rows/0")), "lag 0, waiting 1, dead 1"::equals);
            isMended.set(true);

            assertEquals("{\"resent\":1,\"tooLarge\":0,\"remaining\":0}", resend("risk"));
            assertEquals("{\"resent\":0,\"tooLarge\":0,\"remaining\":0}", resend("risk"));
            final MessageExt again = await(() -> consumed, (all) -> !all.isEmpty()).get(0);
            assertEquals(List.of("orders", id, "buy", "k1", "one", 0), List.of(again.getTopic(), again.getMsgId(),
                again.getTags(), again.getKeys(), new String(again.getBody(), UTF_8), again.getReconsumeTimes()));
            await(() -> counts(fixture.get("group?name=risk").at("/result")), "lag 0, waiting 1, dead 0"::equals);
            assertEquals(2, admin.queueOffsets("orders", 0).maxOffset());
            assertEquals(List.of(), admin.describeGroup("risk").rebalances().stream()
                .filter((rebalance) -> rebalance.reason().contains("reset")).toList());
        }
        finally
        {
            consumer.shutdown();
        }
    }

    @Test
    void shouldCountLaterDeadLettersAsSuchAndNotAsLag() throws Exception
    {
        fixture.createDeadLetter("audit", new Message("fills", new byte[1]));
        assertEquals("{\"resent\":1,\"tooLarge\":0,\"remaining\":0}", resend("audit"));
        fixture.createDeadLetter("audit", new Message("fills", new byte[1]));

        // No member has read the retry topic.
        await(() -> counts(fixture.get("group?name=audit").at("/result")), "lag 0, waiting 1, dead 1"::equals);
    }

    @Test
    void shouldResendOnlyWithTheTokenAndFromTheOwnPage()
    {
        final String resend = "/api/v1/resend?group=nobody";

        assertEquals(401, fixture.request("POST " + resend, HOST).status());
        assertEquals(
            403, fixture.request("POST " + resend, HOST, fixture.token(), "Origin: http://other.example").status());
        assertEquals(404, fixture.request("GET " + resend, HOST, fixture.token()).status());
        assertEquals(404, fixture.request("POST " + resend, HOST, fixture.token()).status());
        assertEquals(400, fixture.request("POST /api/v1/resend", HOST, fixture.token()).status());
    }

    private static DefaultMQPushConsumer consume(final MessageListenerConcurrently listener) throws Exception
    {
        final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("risk");
        consumer.setNamesrvAddr(fixture.server.nameServer());
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setPersistConsumerOffsetInterval(100);
        consumer.subscribe("orders", "*");
        consumer.registerMessageListener(listener);
        consumer.start();

        return consumer;
    }

    private static String counts(final JsonNode group)
    {
        return "lag " + group.path("lag") + ", waiting " + group.path("waitingRetries") + ", dead " +
            group.path("deadLetters");
    }

    private static String resend(final String group)
    {
        final ConsoleFixture.Response response =
            fixture.request("POST /api/v1/resend?group=" + group, HOST, fixture.token());
        assertEquals(200, response.status(), response.body());

        return JSON.readTree(response.body()).get("result").toString();
    }
}
