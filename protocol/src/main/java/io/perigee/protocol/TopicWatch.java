package io.perigee.protocol;

/**
 * A publisher's request for a notice when a topic starts or stops keeping last values, which changes the queues of its
 * sends. The notice is a TopicReply with only the topic id and {@code keepsLastValues}. It can replace an earlier one
 * that was not sent yet.
 */
public final class TopicWatch
{
    /** The request sequence of a notice. */
    public static final long NOTICE_SEQUENCE = 0;

    private TopicWatch()
    {
    }
}
