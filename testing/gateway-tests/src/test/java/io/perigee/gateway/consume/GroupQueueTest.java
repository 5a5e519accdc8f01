package io.perigee.gateway.consume;

import io.perigee.gateway.GatewayFixture;
import io.perigee.gateway.session.GroupSession;
import io.perigee.gateway.session.QueueName;
import io.perigee.process.Await;
import org.apache.rocketmq.common.message.Message;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;

@Tag("system")
@Timeout(60)
class GroupQueueTest
{
    private final GatewayFixture fixture = GatewayFixture.shared();
    private final GroupSession session = new GroupSession(fixture.client().context(), fixture.brokerName(), () -> {});

    @AfterEach
    void close()
    {
        session.close();
    }

    @ParameterizedTest
    @CsvSource({ "3,2", "1,1" })
    void shouldNotStayPastCutOfLog(final long committed, final long expected) throws Exception
    {
        final String group = GatewayFixture.newName("group");
        final QueueName name = new QueueName(fixture.newTopic(1), 0);
        final GroupQueue queue = new GroupQueue(this, session, group, name);
        fixture.producer().send(Stream.generate(() -> new Message(name.topic(), new byte[1])).limit(3).toList());

        queue.commit(committed, false);
        queue.onCut(2);
        await(queue.commit(3, false));

        assertEquals(expected, await(session.committed(group, name)).queueOffset());
        assertEquals(expected, queue.redirect(3));
    }

    private <T> T await(final CompletableFuture<T> future)
    {
        Await.until(() -> 0 == session.poll(System.nanoTime()) && future.isDone());
        return future.join();
    }
}
