package io.perigee.server.command;

import io.perigee.client.Bookmark;
import io.perigee.client.Subscriber;
import io.perigee.server.command.message.TopicReader;
import io.perigee.server.command.print.MessagePrinter;

/** Prints the messages of a subscriber in log order up to a position, and keeps the bookmark of its output. */
final class LogOrderSource implements AutoCloseable
{
    static final long NO_END = Long.MAX_VALUE;

    private final Subscriber subscriber;
    private final long endPosition;
    private Bookmark bookmark;

    /** @param subscriber that is connected; closed with the source. */
    LogOrderSource(final Subscriber subscriber, final long endPosition)
    {
        this.subscriber = subscriber;
        this.endPosition = endPosition;
        bookmark = subscriber.bookmark();
    }

    int poll(final MessagePrinter printer, final int limit)
    {
        final int count = subscriber.poll((message) ->
        {
            if (message.position() <= endPosition)
            {
                printer.print(subscriber.topic(message.topicId()), subscriber.broker().name(), message);
                bookmark = subscriber.bookmark();
            }
        }, limit);

        TopicReader.checkAllowed(subscriber, "");
        bookmark = subscriber.bookmarkPosition() <= endPosition ? subscriber.bookmark() : bookmark;
        return count;
    }

    boolean isAtEnd()
    {
        return subscriber.bookmarkPosition() >= endPosition ||
            NO_END != endPosition && 0 == subscriber.lagBytes() && subscriber.broker().isMaster();
    }

    Bookmark bookmark()
    {
        return bookmark;
    }

    @Override
    public void close()
    {
        subscriber.close();
    }
}
