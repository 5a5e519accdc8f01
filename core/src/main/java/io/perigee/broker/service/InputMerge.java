package io.perigee.broker.service;

import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.protocol.Manifest;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** Finds the inputs that follow the bookmark of a snapshot in their consume queues, in log order. */
final class InputMerge
{
    /** The next input of a queue. */
    static final class Input
    {
        final int topicId;
        final ConsumeQueue queue;
        long offset;
        long position;

        private final List<Integer> tagHashes;
        /** Of the binary search for the first offset, which has ended when the offset has reached it. */
        private long searchEnd;

        private Input(final Manifest.Topic topic, final ConsumeQueue queue)
        {
            topicId = topic.topicId();
            tagHashes = topic.tagHashes();
            this.queue = queue;
            offset = queue.minOffset();
            searchEnd = queue.maxOffset();
        }
    }

    private final ArrayDeque<Input> unlocated = new ArrayDeque<>();
    private final PriorityQueue<Input> located = new PriorityQueue<>(Comparator.comparingLong((it) -> it.position));
    private final QueueReader reader;
    private final long startPosition;
    private final long endPosition;

    /** @param endPosition before which all messages are in their queues. */
    InputMerge(final Manifest manifest, final long endPosition, final TopicTable topics, final QueueReader reader)
    {
        this.reader = reader;
        this.endPosition = endPosition;
        startPosition = manifest.bookmark().nextPosition();
        for (final Manifest.Topic input : manifest.inputs().topics())
        {
            final Topic topic = topics.byId(input.topicId());
            for (int queueId = 0; null != topic && queueId < topic.storedQueueCount(); queueId++)
            {
                if (input.queueIds().isEmpty() || input.queueIds().contains(queueId))
                {
                    unlocated.add(new Input(input, topic.queue(queueId).consumeQueue()));
                }
            }
        }
    }

    /** Whether {@link #first()} is known. */
    boolean isLocated()
    {
        return unlocated.isEmpty();
    }

    /** Null after the last input. */
    Input first()
    {
        return located.peek();
    }

    void passFirst()
    {
        final Input passed = located.remove();
        passed.offset++;
        unlocated.add(passed);
    }

    /** Read one entry of a queue. Returns false if it cannot be read now. */
    boolean locate()
    {
        final Input input = unlocated.getFirst();
        if (input.offset >= input.queue.maxOffset())
        {
            unlocated.removeFirst();
            return true;
        }

        final boolean isSearching = input.offset < input.searchEnd;
        final long offset = isSearching ? (input.offset + input.searchEnd) >>> 1 : input.offset;
        if (!reader.locate(input.queue, offset))
        {
            return false;
        }

        input.position = reader.entry.position();
        if (input.position < startPosition)
        {
            input.offset = offset + 1;
        }
        else if (isSearching)
        {
            input.searchEnd = offset;
        }
        else if (input.position >= endPosition)
        {
            unlocated.removeFirst();
        }
        else if (reader.entry.isLost() || input.tagHashes.isEmpty() ||
            input.tagHashes.contains((int)reader.entry.tagHash()))
        {
            located.add(unlocated.removeFirst());
        }
        else
        {
            input.offset++;
        }

        return true;
    }
}
