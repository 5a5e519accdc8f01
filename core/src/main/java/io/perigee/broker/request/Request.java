package io.perigee.broker.request;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.config.RowCost;
import io.perigee.broker.session.Rights;
import io.perigee.broker.state.AuditQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Limit;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import java.util.Queue;

/**
 * A request other than a send, with its answer. One stage owns it at a time, and calls one method:
 * <pre>
 *   ingress: decode ──► sequencer: serve ──► ack, once it is committed: complete, then encode
 * </pre>
 * A request that is refused on the way is not served, but it is completed and encoded with its status.
 */
public abstract class Request
{
    public final int templateId;
    public RequestKind kind;
    public ClientSession session;
    /** Of its frame in the session. */
    public long sequence;
    public int status;
    /** The answer waits until the commit position reaches this one. */
    public long endPosition;
    /** Whether that position becomes the end of the log once the request is served. */
    public boolean isDurable;
    /** Round of heartbeats that a quorum must have answered before the answer; 0 for none. */
    public long round;
    /** For the audit log, once an administrative change is served; otherwise null. */
    public AuditQueue.Entry change;
    /** The {@link Limit} that has caused the status, as in a reply. */
    protected long limit;
    /** Takes it back when it is answered; null if it is not reused. */
    Queue<Request> pool;

    protected Request(final int templateId)
    {
        this.templateId = templateId;
    }

    /** Read the fields of a frame with valid lengths. A reused request also forgets its last answer. */
    public abstract RequestKind decode(DirectBuffer buffer, int offset, MessageHeaderDecoder header);

    /** Ingress: false while the frame must wait, because a record that it names is being loaded. */
    public boolean isLoaded()
    {
        return true;
    }

    /** Decide, and append the records; false to be called again in the next cycle, before all later requests. */
    public abstract boolean serve(Server server, long nowNs);

    /** Queue the answer, and notify other clients. */
    public void complete(final Clients clients)
    {
        clients.answer(this);
    }

    /**
     * Write the answer at offset 0, in at most {@link Clients#MAX_FRAME_LENGTH} bytes. The stage fills in the session
     * and both sequences.
     *
     * @return its length without the header.
     */
    public abstract int encode(MutableDirectBuffer buffer, MessageHeaderEncoder header);

    /**
     * The topic that its right applies to. For the sequencer.
     *
     * @return null if there is none, so that {@link #serve} reveals and changes none. The default is a name that only
     *         the pattern {@code *} allows.
     */
    public String topicName()
    {
        return "";
    }

    /** The same for its group. */
    public String groupName()
    {
        return "";
    }

    /** Whether a user has the right that its kind declares. For the sequencer. */
    public boolean isAllowed(final Rights rights)
    {
        return kind.right().isGiven(rights, topicName(), groupName());
    }

    /** Whether the audit log gets it, after {@link #serve}. */
    public boolean isChange()
    {
        return kind.right().isAdministrative();
    }

    /** The values of such a change; empty if its names say all. */
    public String changeDetail()
    {
        return "";
    }

    /** Whether it stores a message, which does not count as stored without the required slaves. */
    public boolean storesMessage()
    {
        return false;
    }

    /** Set the status; returns true, as {@link #serve} does then. */
    public final boolean finish(final ErrorCode code)
    {
        status = code.status();
        return true;
    }

    /** The same for a request that would exceed a limit of this value. */
    public final boolean refuse(final Limit reached, final int value)
    {
        limit = reached.field(value);
        return finish(Limit.QUEUES_PER_TOPIC == reached ? ErrorCode.QUEUE_COUNT_INVALID : ErrorCode.LIMIT_REACHED);
    }

    /** Refuse the request unless it stays within a limit of this value; returns whether it does. */
    public final boolean require(final boolean isWithin, final Limit checked, final int value)
    {
        if (!isWithin)
        {
            refuse(checked, value);
        }

        return isWithin;
    }

    /** The same for new rows, which must fit the heap. */
    public final boolean requireHeap(final RecordWriter writer, final RowCost table, final long newRows)
    {
        return require(writer.tableSpace().hasRoom(table, newRows), Limit.HEAP, writer.tableSpace().maxMib());
    }

    /** Refuse the request after a negative result of the {@link RecordWriter}; false if it can be tried again. */
    public final boolean refuseAppend(final long result)
    {
        return RecordWriter.NOT_READY != result && finish(ErrorCode.STORAGE_FULL);
    }

    final void release()
    {
        if (null != pool)
        {
            session = null;
            status = ErrorCode.OK.status();
            limit = Limit.NONE;
            endPosition = 0;
            isDurable = false;
            round = 0;
            pool.offer(this);
        }
    }
}
