package io.perigee.nameserver;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.RouteQueryEncoder;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.SplittableRandom;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * What a NameServer answers to questions for routes.
 */
class RouteQueryTest extends NameServerFixture
{
    @Test
    void shouldNameInPagesWhatDoesNotFitOneDatagram()
    {
        topics.add("orders");
        for (int i = 0; i < 50; i++)
        {
            step(broker("b" + i, 1));
        }

        for (final String topic : List.of("orders", ""))
        {
            assertEquals(ErrorCode.OK, ask(topic));
            assertTrue(asker.pageCount() > 2, "pages: " + asker.pageCount());
            assertEquals(50, asker.brokers().size());
            assertEquals(50, asker.brokers().stream().map(RouteAsker.Broker::name).distinct().count());
        }
        assertEquals(ErrorCode.TOPIC_NOT_FOUND, ask("trades"));
    }

    @Test
    void shouldSayWithEveryPageWhetherSomethingHasChanged()
    {
        topics.add("orders");
        final RegistrationAgent first = broker("b0", 1);
        final RegistrationAgent second = broker("b1", 1);
        step(first);
        long version = versionAfter(true, asker.tableVersion());
        step(second);
        version = versionAfter(true, version);
        step(first);
        advanceMs(30_000);
        step(first);
        version = versionAfter(false, version);
        term = 7;
        step(first);
        version = versionAfter(true, version);
        topics.add("trades");
        step(first);
        version = versionAfter(true, version);
        second.onClose();
        nameServer.doWork();
        versionAfter(true, version);
    }

    @Test
    void shouldLeadClientOfAnotherProtocolToABroker()
    {
        step(broker("b0", 1));
        final int length = MessageHeaderEncoder.ENCODED_LENGTH + RouteQueryEncoder.BLOCK_LENGTH + 2;
        new RouteQueryEncoder().wrapAndApplyHeader(asker.buffer(), 0, new MessageHeaderEncoder())
            .correlationId(0)
            .topicName("");
        new MessageHeaderEncoder().wrap(asker.buffer(), 0).version(16);
        asker.sendRaw(length);
        nameServer.doWork();
        asker.poll();

        assertEquals(ErrorCode.OK, asker.status());
        assertEquals("b0", asker.brokers().get(0).name());
    }

    @Test
    void shouldAnswerQuestionThatIsCutOff()
    {
        new RouteQueryEncoder().wrapAndApplyHeader(asker.buffer(), 0, new MessageHeaderEncoder())
            .correlationId(5)
            .topicName("orders");
        asker.sendRaw(MessageHeaderEncoder.ENCODED_LENGTH + RouteQueryEncoder.BLOCK_LENGTH + 4);
        nameServer.doWork();
        asker.poll();

        assertEquals(ErrorCode.FRAME_INVALID, asker.status());
    }

    @Test
    void shouldSurviveGarbage()
    {
        final SplittableRandom random = new SplittableRandom(42);
        topics.add("orders");
        step(broker("b0", 1));
        for (int i = 0; i < 20_000; i++)
        {
            final int length = random.nextInt(1, 300);
            for (int j = 0; j < length; j++)
            {
                asker.buffer().putByte(j, (byte)random.nextInt());
            }
            if (0 != i % 3)
            {
                new MessageHeaderEncoder().wrap(asker.buffer(), 0)
                    .blockLength(random.nextInt(80)).templateId(60 + random.nextInt(8)).schemaId(9876)
                    .version(1 == i % 3 ? 16 : MessageHeaderEncoder.SCHEMA_VERSION);
            }
            asker.sendRaw(length);
            nameServer.doWork();
            asker.poll();
        }

        assertEquals(ErrorCode.OK, ask("orders"));
        assertTrue(counters.invalidDatagrams() > 10_000, "invalid: " + counters.invalidDatagrams());
        assertEquals(List.of(), errors);
    }

    private long versionAfter(final boolean isChanged, final long before)
    {
        ask("orders");
        assertEquals(isChanged, before != asker.tableVersion());
        return asker.tableVersion();
    }
}
