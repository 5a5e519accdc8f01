package io.perigee.broker.samples;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.client.QueueOffsets;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.TopicInfo;
import io.perigee.journal.record.RecordView;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32;

/**
 * Everything that a broker serves, as lines of text. It uses only what the clients of all versions have: a sample holds
 * the listing of the version that wrote it.
 */
final class Listing
{
    /** The consumer groups of the samples. */
    static final List<String> GROUPS = List.of("archive", "billing", "late", "risk");

    private static final int MAX_TEXT_LENGTH = 64;

    private Listing()
    {
    }

    /**
     * List a broker.
     *
     * @param idle runs while messages are awaited, and throws if that takes too long.
     */
    static List<String> of(final PerigeeClient client, final Runnable idle)
    {
        final List<String> lines = new ArrayList<>();
        try (Admin admin = client.admin())
        {
            for (final TopicInfo topic : admin.listTopics())
            {
                for (int queueId = 0; queueId < topic.queueCount(); queueId++)
                {
                    final QueueOffsets offsets = admin.queueOffsets(topic.name(), queueId);
                    final String queue = topic.name() + "/" + queueId;
                    lines.add("queue " + queue + " from " + offsets.minOffset() + " to " + offsets.maxOffset());
                    for (final String group : GROUPS)
                    {
                        final long offset = admin.committedOffset(group, topic.name(), queueId);
                        if (offset >= 0)
                        {
                            lines.add("group " + group + " in " + queue + " at " + offset);
                        }
                    }
                    read(client, topic.name(), queueId, offsets.maxOffset() - offsets.minOffset(), idle)
                        .forEach((message) -> lines.add("message " + queue + " " + message));
                }
            }
        }
        return lines;
    }

    private static List<String> read(
        final PerigeeClient client, final String topic, final int queueId, final long count, final Runnable idle)
    {
        final List<String> messages = new ArrayList<>();
        if (count > 0)
        {
            try (Subscriber reader =
                client.addSubscriber(new Subscription().topic(topic).queue(queueId).fromEarliest()))
            {
                while (messages.size() < count)
                {
                    reader.poll((message) -> messages.add(text(message)), Integer.MAX_VALUE);
                    idle.run();
                }
            }
        }
        return messages;
    }

    private static String text(final RecordView message)
    {
        return "offset " + message.queueOffset() + " position " + message.position() +
            " born " + message.bornTimestampMs() + " stored " + message.storeTimestampMs() +
            " tag " + message.tagHash() + " flag " + message.userFlag() + " reconsumed " + message.reconsumeCount() +
            " keys " + text(message, message.keysOffset(), message.keysLength()) +
            " properties " + text(message, message.propertiesOffset(), message.propertiesLength()) +
            " body " + text(message, message.bodyOffset(), message.bodyLength());
    }

    /** Short text as it is, anything else as length and checksum. */
    private static String text(final RecordView message, final int offset, final int length)
    {
        final byte[] bytes = new byte[length];
        message.buffer().getBytes(offset, bytes);
        final String text = new String(bytes, StandardCharsets.ISO_8859_1);
        if (length <= MAX_TEXT_LENGTH && text.matches("[ -~]*"))
        {
            return "'" + text + "'";
        }
        final CRC32 crc = new CRC32();
        crc.update(bytes);
        return length + ":" + Long.toHexString(crc.getValue());
    }
}
