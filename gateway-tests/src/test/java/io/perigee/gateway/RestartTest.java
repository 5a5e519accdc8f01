package io.perigee.gateway;

import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.testkit.process.Await;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.ArrayList;
import java.util.List;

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

    private void restart()
    {
        FIXTURE.restartGateway();
        raw = FIXTURE.rawBroker();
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
