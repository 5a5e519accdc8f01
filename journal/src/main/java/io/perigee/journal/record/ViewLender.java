package io.perigee.journal.record;

import org.agrona.AsciiSequenceView;

import java.util.Arrays;

/**
 * Gives each call of a handler a {@link RecordView} that expires when the call ends. One view for all calls would show
 * a later message to a program that has kept it, and a new view for each call would allocate. So the views take turns,
 * and a kept one fails unless it happens to be lent again at that moment. After the first failure no view is reused.
 * One owner.
 */
public final class ViewLender
{
    /** A prime, so that a program that keeps messages for a round number of calls meets an expired view. */
    private static final int COUNT = 509;

    private final RecordView[] views = new RecordView[COUNT];
    private final AsciiSequenceView sender = new AsciiSequenceView();
    private int index;
    private boolean hasWrapped;
    /** Whether the current view was created for its call. */
    private boolean isFresh;
    private boolean isMisused;

    public ViewLender()
    {
        Arrays.setAll(views, (i) -> new RecordView(this, sender));
    }

    /** A view of the same message, until {@link #expire()}. */
    public RecordView lend(final RecordView message)
    {
        if (COUNT == ++index)
        {
            index = 0;
            hasWrapped = true;
        }
        if (isMisused)
        {
            views[index] = new RecordView(this, sender);
            isFresh = true;
        }
        final RecordView view = views[index];
        view.show(message);

        return view;
    }

    /** The call with the last view has ended. */
    public void expire()
    {
        views[index].expire();
    }

    /** The program may have kept the current view too, from an earlier turn. */
    IllegalStateException onMisuse()
    {
        isMisused = true;
        if (hasWrapped && !isFresh)
        {
            expire();
        }

        return new IllegalStateException("a message is used after its handler has returned: copy the bytes that you " +
            "need, keep a StoredMessage, or take a ReplyAddress to reply later");
    }
}
