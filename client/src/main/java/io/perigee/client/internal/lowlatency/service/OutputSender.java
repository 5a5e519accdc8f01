package io.perigee.client.internal.lowlatency.service;

import io.perigee.client.ClientContext;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Step;
import io.perigee.client.internal.shared.FencedQueue;
import io.perigee.protocol.ServiceNames;

import java.util.ArrayList;
import java.util.List;

/**
 * Publishes the outputs during a <i>tenure</i>. One begins when inputs have waited for the grace time without any
 * progress, and ends at the first refusal or foreign step. The progress queue is a {@link FencedQueue}, so a wrong
 * suspicion costs refused steps only.
 */
final class OutputSender
{
    private static final long NO_TENURE = 0;
    private static final int MAX_IN_FLIGHT = 64;
    /** A step of this buffered length takes no further input. With its progress it then fits one batch record. */
    private static final int BATCH_LENGTH = 8 * 1024;
    /** The outputs of one input are divided beyond this. */
    private static final int MAX_LENGTH = 128 * 1024;
    private static final int MAX_OUTPUTS = 512;
    /** Inputs without outputs are reported so many times in the grace time. */
    private static final int REPORTS = 4;

    private final List<PublishedTopic> topics = new ArrayList<>();
    private final Progress progress = new Progress();
    private final ServicePublisher publisher;
    private final Replica replica;
    private final OutputBuffer outputs;
    private final long graceNs;
    private long nextTenure;
    private long tenure = NO_TENURE;
    private FencedQueue progressQueue;
    private int breakCount;
    private long seenEnd;
    private long waitingSinceNs;
    private boolean isWaiting;
    private long nextAddress;
    private long nextNumber;
    private long sentPosition;
    private long sentNs;

    OutputSender(final ClientContext context, final ServicePublisher publisher, final Replica replica)
    {
        this.publisher = publisher;
        this.replica = replica;
        outputs = replica.state().outputs();
        graceNs = context.get(ClientContext.SERVICE_GRACE);
        nextTenure = context.random().nextLong(1, Long.MAX_VALUE / 2);
    }

    boolean isActive()
    {
        return NO_TENURE != tenure && tenure == replica.lastTenure();
    }

    /** Begin or end a tenure. Call after the progress was read. */
    void review(final long nowNs)
    {
        final boolean hasProgress = seenEnd != replica.progressEnd();
        seenEnd = replica.progressEnd();
        if (hasProgress && NO_TENURE == tenure)
        {
            publisher.clearOutputFault();
        }
        if (NO_TENURE != tenure)
        {
            if (breakCount != publisher.breakCount() || hasProgress && tenure != replica.lastTenure())
            {
                tenure = NO_TENURE;
            }
        }
        else if (!isWaiting || hasProgress || replica.isHolding())
        {
            isWaiting = !replica.isConfirmed();
            waitingSinceNs = nowNs;
        }
        else if (nowNs - waitingSinceNs >= graceNs && publisher.isReady() && null != replica.term())
        {
            takeOver(nowNs);
        }
    }

    int send(final long nowNs)
    {
        // A standby looks the topics up too, so that a takeover does not wait for that.
        while (topics.size() < outputs.topics().size())
        {
            topics.add(publisher.addTopic(outputs.topics().get(topics.size())));
        }

        int count = 0;
        while (NO_TENURE != tenure && isDue(nowNs) && publisher.inFlight() < MAX_IN_FLIGHT && sendStep())
        {
            sentNs = nowNs;
            count++;
        }
        return count;
    }

    private void takeOver(final long nowNs)
    {
        tenure = nextTenure++;
        progressQueue = publisher.fenced(ServiceNames.PROGRESS_QUEUE, replica.term(), replica.progressEnd());
        breakCount = publisher.breakCount();
        isWaiting = false;
        nextAddress = outputs.head();
        nextNumber = outputs.removedCount();
        sentPosition = replica.confirmedPosition();
        sentNs = nowNs - graceNs;
    }

    private boolean isDue(final long nowNs)
    {
        // A foreign step that is checked in part has dropped outputs, and has not ended the tenure yet.
        return nextAddress >= outputs.head() && (nextAddress < outputs.tail() ||
            sentPosition < replica.state().position() && nowNs - sentNs >= graceNs / REPORTS);
    }

    private boolean sendStep()
    {
        final Step step = publisher.newStep();
        final long end = endOfStep();
        progress.begin(tenure, nextNumber);
        for (long address = nextAddress; address < end; address = outputs.next(address))
        {
            final PublishedTopic topic = topics.get(outputs.topicIndex(address));
            final OutgoingMessage message = outputs.message(address);
            if (!publisher.canSend(topic, message, outputs.position(address)))
            {
                return false;
            }
            step.send(topic, message.queueId(), message);
            progress.add(outputs.position(address), outputs.hash(address));
        }

        final long through = Math.min(replica.state().position(), outputs.position(end) - 1);
        if (!publisher.send(progressQueue.seal(step, progress.end(through))))
        {
            return false;
        }
        progressQueue.advance();
        nextAddress = end;
        nextNumber += progress.count();
        sentPosition = through;
        return true;
    }

    /** Whole inputs; or a part of the first one, if its outputs exceed a step. */
    private long endOfStep()
    {
        final int maxLength = Math.min(MAX_LENGTH, publisher.maxLength() / 2);
        long wholeEnd = nextAddress;
        long address = nextAddress;
        for (int count = 0; address < outputs.tail() && wholeEnd - nextAddress < BATCH_LENGTH; count++)
        {
            final long next = outputs.next(address);
            if (MAX_OUTPUTS == count || count > 0 && next - nextAddress > maxLength)
            {
                break;
            }
            wholeEnd = outputs.position(next) == outputs.position(address) ? wholeEnd : next;
            address = next;
        }
        return wholeEnd > nextAddress ? wholeEnd : address;
    }
}
