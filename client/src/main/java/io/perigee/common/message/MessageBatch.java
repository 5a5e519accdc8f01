package io.perigee.common.message;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;

/**
 * Messages of one topic that are stored one after the other in one queue.
 */
public final class MessageBatch extends Message implements Iterable<Message>
{
    private static final long serialVersionUID = 1L;

    private final ArrayList<Message> messages;

    private MessageBatch(final ArrayList<Message> messages)
    {
        this.messages = messages;
    }

    /**
     * Create a batch of messages that have the same topic and the same waitStoreMsgOK flag.
     *
     * @param messages to put into it; they are not copied.
     * @return the batch.
     * @throws IllegalArgumentException      if there is no message.
     * @throws UnsupportedOperationException if the messages differ in their topic or their waitStoreMsgOK flag, or
     *     belong to a retry topic.
     */
    public static MessageBatch generateFromList(final Collection<? extends Message> messages)
    {
        final ArrayList<Message> list = new ArrayList<>(messages);
        if (list.isEmpty())
        {
            throw new IllegalArgumentException("a batch must have at least one message");
        }
        final Message first = list.get(0);
        for (final Message message : list)
        {
            if (message.getTopic().startsWith(MessageConst.RETRY_TOPIC_PREFIX))
            {
                throw new UnsupportedOperationException("messages of a retry topic cannot be in a batch");
            }
            if (!first.getTopic().equals(message.getTopic()))
            {
                throw new UnsupportedOperationException("the messages of a batch must be of one topic");
            }
            if (first.isWaitStoreMsgOK() != message.isWaitStoreMsgOK())
            {
                throw new UnsupportedOperationException("the messages of a batch must have the same waitStoreMsgOK");
            }
        }
        final MessageBatch batch = new MessageBatch(list);
        batch.setTopic(first.getTopic());
        batch.setWaitStoreMsgOK(first.isWaitStoreMsgOK());
        return batch;
    }

    /**
     * The messages.
     *
     * @return the messages of the batch, in the order in which they will be stored.
     */
    public List<Message> messages()
    {
        return messages;
    }

    @Override
    public Iterator<Message> iterator()
    {
        return messages.iterator();
    }
}
