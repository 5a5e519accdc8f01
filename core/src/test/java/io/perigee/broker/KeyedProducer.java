package io.perigee.broker;

import io.perigee.protocol.ConnectReplyDecoder;
import io.perigee.protocol.LastValuesRequestEncoder;
import io.perigee.transport.Lane;

import java.util.Arrays;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Sends keyed messages of any length to queue 0 of the first topic. */
final class KeyedProducer extends TestClient
{
    /** Makes a message longer than a frame. */
    static final String PADDING = " ".repeat(3000);

    private static final int PART_LENGTH = 1000;

    private final BrokerFixture fixture;

    KeyedProducer(final BrokerFixture fixture)
    {
        super(fixture, Lane.REQUEST);
        this.fixture = fixture;
        connect(Lane.REQUEST, 1024);
        sessionId = new ConnectReplyDecoder().wrapAndApplyHeader(reply(), 0, replyHeader()).sessionId();
    }

    void keepLastValues()
    {
        deliver(new LastValuesRequestEncoder().wrapAndApplyHeader(buffer, 0, header).sessionId(sessionId)
            .sequence(nextSequence++).maxKeys(4000).maxLengthBytes(4000).topicName(BrokerFixture.TOPIC)
            .encodedLength());
        fixture.runUntilIdle();
    }

    /** Send messages of the form {@code key=body}, and step the broker until they are stored. */
    void store(final String... messages)
    {
        Arrays.stream(messages).forEach(this::offer);
        while (null != awaitReply())
        {
            keepAlive();
        }
    }

    void offer(final String message)
    {
        final byte[] payload = message.replaceFirst("=", "").getBytes(UTF_8);
        final int keysLength = message.substring(0, message.indexOf('=')).getBytes(UTF_8).length;
        sendClaiming(payload.length, keysLength, 0, Arrays.copyOf(payload, Math.min(payload.length, PART_LENGTH)));
        for (int offset = PART_LENGTH; offset < payload.length; offset += PART_LENGTH)
        {
            sendPart(offset, Arrays.copyOfRange(payload, offset, Math.min(payload.length, offset + PART_LENGTH)));
        }
    }
}
