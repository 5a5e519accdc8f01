package io.perigee.client;

import io.perigee.protocol.GroupStartAction;
import io.perigee.protocol.GroupStartDecoder;
import io.perigee.protocol.GroupStartReplyEncoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.sim.SimulatedLink;
import org.agrona.DirectBuffer;

import java.util.HashMap;
import java.util.Map;

/**
 * The starts of the group of a {@link FakeBroker}, whose clock stands still.
 */
final class FakeStarts
{
    private static final long NOW_MS = 1_000_000;

    private final FakeBroker broker;
    private final Map<Integer, Integer> idByTopic = new HashMap<>();

    FakeStarts(final FakeBroker broker)
    {
        this.broker = broker;
    }

    void onRequest(final SimulatedLink link, final long sequence, final DirectBuffer buffer, final int offset)
    {
        final GroupStartDecoder request =
            new GroupStartDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        final int storedId = idByTopic.getOrDefault(request.topicId(), 0);
        if (GroupStartAction.STORE == request.action())
        {
            idByTopic.put(request.topicId(), request.startId());
        }
        final GroupStartReplyEncoder reply = new GroupStartReplyEncoder()
            .wrapAndApplyHeader(broker.reply(), 0, new MessageHeaderEncoder())
            .sessionId(broker.sessionId(link))
            .sequence(broker.nextOut(link))
            .requestSequence(sequence)
            .nowMs(NOW_MS)
            .startMs(NOW_MS)
            .startId(storedId)
            .hasOffsets(0)
            .status(0);
        broker.replied(link, MessageHeaderEncoder.ENCODED_LENGTH + reply.encodedLength());
    }
}
