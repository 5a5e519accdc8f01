package io.perigee.broker.sequencer;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.request.EventKind;
import io.perigee.broker.request.StepInputs;
import io.perigee.broker.state.BrokerCounters;
import io.perigee.broker.topic.TopicTable;
import io.perigee.platform.invariant.Invariant;

/**
 * Passes each send to the appender of its kind: {@link MessageAppender}, {@link RunAppender} or {@link StepAppender}.
 * The three share one {@link SendAdmission} and one {@link OpenChain}. An incomplete send is passed again in later duty
 * cycles until it has a result or is abandoned. Its chain of records is then closed, and its payload is released. Part
 * of the sequencer.
 */
public final class SendAppenders
{
    private final SendAdmission admission;
    private final SendPayloads payloads;
    private final CycleBudget budget = new CycleBudget();
    private final OpenChain chain;
    private final MessageAppender messages;
    private final RunAppender runs;
    private final StepAppender steps;

    public SendAppenders(
        final BrokerCounters counters,
        final RecordWriter writer,
        final SendAdmission admission,
        final SendPayloads payloads,
        final StepInputs inputs,
        final long logId)
    {
        this.admission = admission;
        this.payloads = payloads;
        chain = new OpenChain(writer.appender(), admission.lastValues());
        messages = new MessageAppender(writer, admission, chain, budget, payloads);
        runs = new RunAppender(writer, admission, chain, payloads, messages);
        steps = new StepAppender(counters, writer, admission, new StepAdmission(writer, admission, inputs, logId),
            chain, budget, payloads, messages);
    }

    OpenChain chain()
    {
        return chain;
    }

    SendPayloads payloads()
    {
        return payloads;
    }

    TopicTable topics()
    {
        return admission.topics();
    }

    /**
     * Start a duty cycle: reset the limit on how many records it may append, and set whether it refuses new messages
     * because slaves are too far behind.
     */
    void beginCycle(final boolean areSlavesBehind)
    {
        admission.areSlavesBehind(areSlavesBehind);
        budget.renew();
    }

    /** Append a send to the log, or as much of it as the work limit of this duty cycle allows. */
    AppendResult append(final BrokerEvent send)
    {
        if (chain.isOpen())
        {
            chain.resume(send);
        }

        final AppendResult result = appendByKind(send);
        if (result.isPending())
        {
            chain.suspend(send);
        }
        else
        {
            Invariant.check(!chain.isOpen(), "an answered send leaves no chain open");
            send.session.activity.messages += send.messageCount;
            admission.onAnswered(send);
        }

        return result;
    }

    /** Drop a send that this broker may not append, with any part of it that is appended already. */
    void giveUp(final BrokerEvent send)
    {
        chain.takeBack();
        send.endPosition = 0;
        payloads.finish(send);
        if (EventKind.SEND_STEP == send.kind)
        {
            steps.onRefused(send);
        }
    }

    private AppendResult appendByKind(final BrokerEvent send)
    {
        if (EventKind.SEND_RUN == send.kind)
        {
            return runs.append(send);
        }
        return EventKind.SEND_STEP == send.kind ? steps.append(send) : messages.append(send);
    }
}
