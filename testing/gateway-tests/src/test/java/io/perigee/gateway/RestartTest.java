package io.perigee.gateway;

import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.process.Await;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A gateway that starts, or takes over, has nothing in its memory. */
@Tag("system")
@Timeout(60)
class RestartTest
{
    private static final int COMMIT = 8;
    private static final int ROLLBACK = 12;
    private static final GatewayFixture FIXTURE = new GatewayFixture((server) -> {}, (gateway) -> {});

    private final RawConsumer consumer = new RawConsumer(FIXTURE);
    private RawClient raw = consumer.raw;

    @AfterAll
    static void stop()
    {
        FIXTURE.close();
    }

    @AfterEach
    void close()
    {
        raw.close();
        consumer.close();
    }

    @Test
    void shouldAnswerEndsAsTheBrokerDoes()
    {
        final long committed = prepare();
        final long dropped = prepare();
        restart();

        assertTrue(raw.call(end(committed, ROLLBACK).with("producerGroup", "other")).remark().contains("PG-1036"));
        assertEquals(ResultCode.SYSTEM_ERROR, raw.call(end(committed, ROLLBACK).with("producerGroup", "")).code());
        assertEquals(ResultCode.SUCCESS, raw.call(end(committed, COMMIT)).code());
        assertEquals(ResultCode.SUCCESS, raw.call(end(committed, COMMIT)).code());
        assertEquals(ResultCode.SUCCESS, raw.call(end(dropped, ROLLBACK)).code());
        assertTrue(raw.call(end(dropped, COMMIT)).remark().contains("PG-1037"));
        assertTrue(raw.call(end(-1, COMMIT)).remark().contains("PG-1035"));
        assertEquals(1, FIXTURE.admin((admin) -> admin.queueOffsets(consumer.topic, 0)).maxOffset());

        final long overruled = prepare();
        FIXTURE.admin((admin) ->
        {
            admin.endTransaction(overruled, false);
            return null;
        });
        assertTrue(raw.call(end(overruled, COMMIT)).remark().contains("PG-1037"));
    }

    @Test
    void shouldStoreOrRefuseAcknowledgements() throws Exception
    {
        consumer.produce("a", "b", "c", "d");
        final List<Command> acks = new ArrayList<>();
        for (int offset = 0; offset < 4; offset++)
        {
            final Command popped = raw.call(consumer.request(RequestCode.POP_MESSAGE)
                .with("maxMsgNums", 1).with("invisibleTime", 60_000).with("pollTime", 20_000));
            acks.add(consumer.request(RequestCode.ACK_MESSAGE)
                .with("offset", offset).with("extraInfo", "0 " + popped.text("popTime") + " 0"));
        }
        raw.call(acks.get(0));
        restart();

        assertEquals(1, consumer.committed());
        assertEquals(ResultCode.SUCCESS, raw.call(acks.get(0)).code());
        assertEquals(ResultCode.NO_MESSAGE, raw.call(acks.get(3)).code());
        assertEquals(ResultCode.SUCCESS, raw.call(acks.get(1)).code());
        assertEquals(2, raw.call(consumer.request(RequestCode.QUERY_CONSUMER_OFFSET)).longValue("offset"));
    }

    @Test
    void shouldKeepTheModeOfAGroup()
    {
        assertEquals(ResultCode.SUCCESS, consumer.setMode(consumer.topic, "POP", 0));
        restart();

        final Command query = AssignmentsTest.query(consumer.group, consumer.topic, "a");
        Await.until(() -> List.of("POP -1").equals(AssignmentsTest.queues(raw.call(query))));
    }

    @ParameterizedTest
    @CsvSource({ "reset, CONSUME_PASSIVELY, 0", "recreate, CONSUME_PASSIVELY, 0", "none, CONSUME_PASSIVELY, 3",
        "reset, CONSUME_ACTIVELY, 3" })
    void shouldMovePushConsumerAfterChangeWithoutGateway(final String change, final String type, final long next)
        throws Exception
    {
        restartAround(change);
        consumer.join(type);

        assertEquals(next, raw.call(consumer.pull(2)).longValue("nextBeginOffset"));
        assertEquals(List.of("a", "b", "c"), RawConsumer.tags(raw.call(consumer.pull(0))));
        raw.sendOneWay(consumer.request(RequestCode.UPDATE_CONSUMER_OFFSET).with("commitOffset", 3));
        assertEquals(3, raw.call(consumer.request(RequestCode.QUERY_CONSUMER_OFFSET)).longValue("offset"));
    }

    @ParameterizedTest
    @CsvSource({ "CONSUME_PASSIVELY, 0", "CONSUME_ACTIVELY, 2" })
    void shouldKeepResetAgainstCommitBeforeFirstHeartbeat(final String type, final long expected) throws Exception
    {
        restartAround("reset");
        raw.sendOneWay(consumer.request(RequestCode.UPDATE_CONSUMER_OFFSET).with("commitOffset", 2));
        Await.until(() -> raw.hasUnreadBytes() || 0 != consumer.committed());
        if (raw.hasUnreadBytes())
        {
            raw.send(Command.success().json(Map.of("properties", Map.of("PROP_CONSUME_TYPE", type)))
                .answering(raw.nextRequest()));
        }

        assertEquals(expected, raw.call(consumer.request(RequestCode.QUERY_CONSUMER_OFFSET)).longValue("offset"));
        assertEquals(expected, consumer.committed());
    }

    /** The group has committed the first of three messages. The change precedes its first contact. */
    private void restartAround(final String change) throws Exception
    {
        consumer.produce("a", "b", "c");
        consumer.commit(1);
        restart();
        if ("reset".equals(change))
        {
            consumer.reset(0);
        }
        else if ("recreate".equals(change))
        {
            FIXTURE.admin((admin) ->
            {
                admin.deleteTopic(consumer.topic);
                return admin.createTopic(consumer.topic, 1);
            });
            Stream.of("a", "b", "c").forEach((tag) -> raw.call(
                consumer.request(RequestCode.SEND_MESSAGE).with("properties", "TAGS\1" + tag).body(new byte[1])));
        }
    }

    private void restart()
    {
        FIXTURE.restartGateway();
        raw.close();
        raw = FIXTURE.rawBroker();
        consumer.raw = raw;
    }

    private long prepare()
    {
        return raw.call(consumer.request(RequestCode.SEND_MESSAGE).body(new byte[1])
            .with("properties", "TRAN_MSG\1true\2PGROUP\1shop")).longValue("queueOffset");
    }

    private static Command end(final long id, final int decision)
    {
        return Command.request(RequestCode.END_TRANSACTION)
            .with("producerGroup", "shop").with("tranStateTableOffset", id).with("commitOrRollback", decision);
    }
}
