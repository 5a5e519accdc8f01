package io.perigee.client;

import io.perigee.client.internal.lowlatency.publish.DefaultPublisher;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ShortSendDecoder;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ShortSendTest extends ClientFixture
{
    private static final int COUNT = 300;
    private static final long BORN_US = 1_700_000_000_000_000L;

    private final UnsafeBuffer text = bytes("0123456789".repeat(300));

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void shouldStoreEachFieldOnceAcrossLostSessions(final long seed)
    {
        final Random random = new Random(seed);
        final DefaultPublisher publisher = (DefaultPublisher)client().addIdempotentPublisher("orders", "", 0);
        final List<List<Long>> sent = new ArrayList<>();
        while (sent.size() < COUNT)
        {
            publisher.awaitConnected(TIMEOUT);
            final OutgoingMessage message = new OutgoingMessage()
                .queueId(random.nextInt(4))
                .userFlag(0 == random.nextInt(10) ? random.nextInt() : 0)
                .tagHash(random.nextLong())
                .keys(text, 0, random.nextInt(280))
                .properties(text, 1, random.nextInt(280))
                .body(text, 2, random.nextInt(0 == random.nextInt(10) ? 2000 : 50));
            final long bornUs = BORN_US + random.nextInt(-20_000, 20_000);
            publisher.nextBornTimestampUs(bornUs);
            if (publisher.offer(message) > 0)
            {
                sent.add(List.of((long)message.queueId(), (long)message.userFlag(), (long)(int)message.tagHash(),
                    (long)message.keysLength(), (long)message.propertiesLength(), (long)message.bodyLength(),
                    bornUs, (long)sent.size()));
            }
            else
            {
                publisher.poll();
            }
            interrupt(random, publisher);
        }
        assertTrue(publisher.awaitAnswers(TIMEOUT));

        assertEquals(sent, stored().stream().map(ShortSendTest::fields).toList(), "seed " + seed);
        assertTrue(sent(ShortSendDecoder.TEMPLATE_ID).count() > COUNT / 4);
    }

    @Test
    void shouldNotTakeClaimAsModel()
    {
        final Publisher publisher = client().addPublisher("orders", 0);
        final MessageClaim claim = new MessageClaim();
        publisher.awaitConnected(TIMEOUT);
        publisher.offer(text, 0, 5);
        publisher.tryClaim(5, claim);
        claim.userFlag(9).commit();
        publisher.offer(text, 0, 5);
        assertTrue(publisher.awaitAnswers(TIMEOUT));

        assertEquals(List.of(0, 9, 0), stored().stream().map(RecordView::userFlag).toList());
    }

    /** Sometimes let the broker run, send a keep-alive, or lose the session. */
    private void interrupt(final Random random, final Publisher publisher)
    {
        switch (random.nextInt(60))
        {
            case 0, 1, 2 -> passMs(1);
            case 3 -> passMs(400, publisher::poll);
            case 4 ->
            {
                cutAll();
                publisher.poll();
            }
            default ->
            {
            }
        }
    }

    private List<RecordView> stored()
    {
        return broker.stored("orders").stream().map(StoredMessage::record).toList();
    }

    private static List<Long> fields(final RecordView record)
    {
        return List.of((long)record.queueId(), (long)record.userFlag(), record.tagHash(),
            (long)record.keysLength(), (long)record.propertiesLength(), (long)record.bodyLength(),
            record.bornTimestampNs() / 1000, record.producerSequence());
    }
}
