package io.perigee.client.internal.lowlatency.session;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeException;
import io.perigee.client.internal.shared.Sender;
import io.perigee.protocol.ErrorCode;
import org.agrona.LangUtil;

import java.util.List;
import java.util.function.IntSupplier;

/**
 * Closes senders without losing an accepted send in silence. Any thread may run it.
 * <ol>
 * <li>Stop the offers.</li>
 * <li>Poll until all sends are answered, or none was answered for the close timeout. A sender that its own thread
 * still polls is left to that thread.</li>
 * <li>End the sessions, and throw for the failed sends that no handler has got.</li>
 * </ol>
 */
public final class SendDrain
{
    private final ClientContext context;
    private final List<Sender> senders;
    private Throwable failure;

    private SendDrain(final ClientContext context, final List<Sender> senders)
    {
        this.context = context;
        this.senders = senders.stream().filter((sender) -> !sender.hasEndedSends()).toList();
    }

    /** Also throws what a handler has thrown, after all senders have ended. */
    public static void run(final ClientContext context, final List<Sender> senders)
    {
        new SendDrain(context, senders).run();
    }

    /** @param code of the last failure. */
    public static PerigeeException failure(final ErrorCode code, final long count, final String what)
    {
        return 0 == count ? null : new PerigeeException(code, count + " of the accepted " + what +
            (1 == count ? " was" : " were") + " refused or not confirmed before the close");
    }

    private void run()
    {
        senders.forEach(Sender::stopOffers);
        context.monitor().share(senders);
        awaitAnswers();
        for (final Sender sender : senders)
        {
            runAlone(sender, () ->
            {
                sender.endSends();
                return 0;
            });
            onFailure(sender.unreported());
        }
        if (null != failure)
        {
            LangUtil.rethrowUnchecked(failure);
        }
    }

    private void awaitAnswers()
    {
        Deadline deadline = null;
        int fewest = Integer.MAX_VALUE;
        for (int count = unanswered(); count > 0; count = unanswered())
        {
            if (count < fewest)
            {
                fewest = count;
                deadline = new Deadline(context, context.closeTimeoutNs());
            }
            if (deadline.isOver())
            {
                return;
            }
            final long nowNs = context.nanoClock().nanoTime();
            int workCount = 0;
            for (final Sender sender : senders)
            {
                workCount += sender.guard().isLeftAlone(nowNs) ? runAlone(sender, sender::pollAnswers) : 0;
            }
            deadline.idle(workCount);
        }
    }

    /** A sender cannot be polled from within its own handler, or during a claim of the closing thread. */
    private int unanswered()
    {
        int count = 0;
        for (final Sender sender : senders)
        {
            count += sender.guard().isUsedByCaller() || sender.hasEndedSends() ? 0 : sender.unanswered();
        }
        return count;
    }

    private int runAlone(final Sender sender, final IntSupplier call)
    {
        try
        {
            return sender.guard().runAlone(call);
        }
        catch (final Throwable thrown)
        {
            onFailure(thrown);
            return 0;
        }
    }

    private void onFailure(final Throwable thrown)
    {
        if (null == failure)
        {
            failure = thrown;
        }
        else if (thrown instanceof PerigeeException && thrown != failure)
        {
            failure.addSuppressed(thrown);
        }
    }
}
