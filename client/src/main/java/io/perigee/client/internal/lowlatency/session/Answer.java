package io.perigee.client.internal.lowlatency.session;

import io.perigee.client.PerigeeException;
import io.perigee.protocol.AccessReplyDecoder;
import io.perigee.protocol.ClientRowsDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ErrorReplyDecoder;
import io.perigee.protocol.FeedListDecoder;
import io.perigee.protocol.FeedReplyDecoder;
import io.perigee.protocol.GroupInfoDecoder;
import io.perigee.protocol.GroupReplyDecoder;
import io.perigee.protocol.GroupStartReplyDecoder;
import io.perigee.protocol.LastValuesReplyDecoder;
import io.perigee.protocol.LatencyReplyDecoder;
import io.perigee.protocol.LeaseReplyDecoder;
import io.perigee.protocol.Limit;
import io.perigee.protocol.MemberReplyDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageQueryReplyDecoder;
import io.perigee.protocol.OffsetReplyDecoder;
import io.perigee.protocol.PolicyPartDecoder;
import io.perigee.protocol.RecordsReplyDecoder;
import io.perigee.protocol.ReplicaReplyDecoder;
import io.perigee.protocol.SettingsReplyDecoder;
import io.perigee.protocol.TopicReplyDecoder;
import io.perigee.protocol.TransactionInfoDecoder;
import io.perigee.protocol.TransactionReplyDecoder;
import io.perigee.protocol.WaitListDecoder;
import org.agrona.DirectBuffer;

import java.nio.ByteOrder;

/**
 * A flyweight over the answer to a request, valid during its callback. An accessor of another type of answer throws,
 * and {@link Calls} handles that.
 */
public final class Answer
{
    private static final int NO_STATUS = 0;
    private static final int NO_ANSWER = -1;

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final TopicReplyDecoder topic = new TopicReplyDecoder();
    private final GroupReplyDecoder group = new GroupReplyDecoder();
    private final LeaseReplyDecoder lease = new LeaseReplyDecoder();
    private final OffsetReplyDecoder offsets = new OffsetReplyDecoder();
    private final GroupStartReplyDecoder start = new GroupStartReplyDecoder();
    private final MessageQueryReplyDecoder found = new MessageQueryReplyDecoder();
    private final TransactionReplyDecoder transaction = new TransactionReplyDecoder();
    private final TransactionInfoDecoder transactions = new TransactionInfoDecoder();
    private DirectBuffer buffer;
    private int offset;
    private int templateId;
    private ErrorCode status;
    boolean isLatest;

    /**
     * The method {@code wrapAndApplyHeader} of a decoder.
     *
     * @param <D> the decoder.
     */
    public interface Decoding<D>
    {
        D wrap(DirectBuffer buffer, int offset, MessageHeaderDecoder header);
    }

    public ErrorCode status()
    {
        return status;
    }

    /** Of {@link BoundCalls}: false if a later request was written for the same subject. */
    public boolean isLatest()
    {
        return isLatest;
    }

    /** The limit that the request has reached, in words; empty for none. */
    public String limit()
    {
        return Limit.describe(switch (templateId)
        {
            case TopicReplyDecoder.TEMPLATE_ID -> topic().reachedLimit();
            case GroupReplyDecoder.TEMPLATE_ID -> group().reachedLimit();
            case OffsetReplyDecoder.TEMPLATE_ID -> offsets().reachedLimit();
            case LastValuesReplyDecoder.TEMPLATE_ID ->
                as(new LastValuesReplyDecoder()::wrapAndApplyHeader).reachedLimit();
            default -> Limit.NONE;
        });
    }

    public <T> Result<T> result(final T value)
    {
        return new Result<>(status, value, "", limit());
    }

    /** The offset that a query or a search has found. */
    public long queueOffset()
    {
        if (OffsetReplyDecoder.TEMPLATE_ID == templateId)
        {
            return offsets().queueOffset();
        }
        final MessageQueryReplyDecoder.MessagesDecoder messages = found().messages();
        return messages.hasNext() ? messages.next().queueOffset() : 0;
    }

    public TopicReplyDecoder topic()
    {
        return topic.wrapAndApplyHeader(frame(TopicReplyDecoder.TEMPLATE_ID), offset, header);
    }

    public GroupReplyDecoder group()
    {
        return group.wrapAndApplyHeader(frame(GroupReplyDecoder.TEMPLATE_ID), offset, header);
    }

    public LeaseReplyDecoder lease()
    {
        return lease.wrapAndApplyHeader(frame(LeaseReplyDecoder.TEMPLATE_ID), offset, header);
    }

    public OffsetReplyDecoder offsets()
    {
        return offsets.wrapAndApplyHeader(frame(OffsetReplyDecoder.TEMPLATE_ID), offset, header);
    }

    public GroupStartReplyDecoder start()
    {
        return start.wrapAndApplyHeader(frame(GroupStartReplyDecoder.TEMPLATE_ID), offset, header);
    }

    public MessageQueryReplyDecoder found()
    {
        return found.wrapAndApplyHeader(frame(MessageQueryReplyDecoder.TEMPLATE_ID), offset, header);
    }

    public TransactionReplyDecoder transaction()
    {
        return transaction.wrapAndApplyHeader(frame(TransactionReplyDecoder.TEMPLATE_ID), offset, header);
    }

    public TransactionInfoDecoder transactions()
    {
        return transactions.wrapAndApplyHeader(frame(TransactionInfoDecoder.TEMPLATE_ID), offset, header);
    }

    /** For the answers of a {@link Call}, which may allocate. */
    public <D> D as(final Decoding<D> decoding)
    {
        return decoding.wrap(buffer, offset, header);
    }

    boolean isError()
    {
        return ErrorReplyDecoder.TEMPLATE_ID == templateId;
    }

    <T> Result<T> error()
    {
        return new Result<>(status, null, as(new ErrorReplyDecoder()::wrapAndApplyHeader).explanation(), "");
    }

    /** Returns false if the frame is no answer. */
    boolean wrap(final int frameTemplateId, final DirectBuffer frame, final int frameOffset)
    {
        templateId = frameTemplateId;
        buffer = frame;
        offset = frameOffset;
        final int field = switch (templateId)
        {
            case TopicReplyDecoder.TEMPLATE_ID -> TopicReplyDecoder.statusEncodingOffset();
            case GroupReplyDecoder.TEMPLATE_ID -> GroupReplyDecoder.statusEncodingOffset();
            case LeaseReplyDecoder.TEMPLATE_ID -> LeaseReplyDecoder.statusEncodingOffset();
            case OffsetReplyDecoder.TEMPLATE_ID -> OffsetReplyDecoder.statusEncodingOffset();
            case GroupStartReplyDecoder.TEMPLATE_ID -> GroupStartReplyDecoder.statusEncodingOffset();
            case MessageQueryReplyDecoder.TEMPLATE_ID -> MessageQueryReplyDecoder.statusEncodingOffset();
            case TransactionReplyDecoder.TEMPLATE_ID -> TransactionReplyDecoder.statusEncodingOffset();
            case TransactionInfoDecoder.TEMPLATE_ID -> TransactionInfoDecoder.statusEncodingOffset();
            case GroupInfoDecoder.TEMPLATE_ID -> GroupInfoDecoder.statusEncodingOffset();
            case LastValuesReplyDecoder.TEMPLATE_ID -> LastValuesReplyDecoder.statusEncodingOffset();
            case ReplicaReplyDecoder.TEMPLATE_ID -> ReplicaReplyDecoder.statusEncodingOffset();
            case MemberReplyDecoder.TEMPLATE_ID -> MemberReplyDecoder.statusEncodingOffset();
            case AccessReplyDecoder.TEMPLATE_ID -> AccessReplyDecoder.statusEncodingOffset();
            case PolicyPartDecoder.TEMPLATE_ID -> PolicyPartDecoder.statusEncodingOffset();
            case SettingsReplyDecoder.TEMPLATE_ID -> SettingsReplyDecoder.statusEncodingOffset();
            case WaitListDecoder.TEMPLATE_ID -> WaitListDecoder.statusEncodingOffset();
            case FeedReplyDecoder.TEMPLATE_ID -> FeedReplyDecoder.statusEncodingOffset();
            case FeedListDecoder.TEMPLATE_ID -> FeedListDecoder.statusEncodingOffset();
            case ClientRowsDecoder.TEMPLATE_ID -> ClientRowsDecoder.statusEncodingOffset();
            case ErrorReplyDecoder.TEMPLATE_ID -> ErrorReplyDecoder.statusEncodingOffset();
            case LatencyReplyDecoder.TEMPLATE_ID, RecordsReplyDecoder.TEMPLATE_ID -> NO_STATUS;
            default -> NO_ANSWER;
        };
        status = field <= NO_STATUS ? ErrorCode.OK :
            ErrorCode.of(buffer.getInt(offset + MessageHeaderDecoder.ENCODED_LENGTH + field, ByteOrder.LITTLE_ENDIAN));

        return NO_ANSWER != field;
    }

    private DirectBuffer frame(final int expectedId)
    {
        if (expectedId != templateId)
        {
            throw new Unexpected(templateId);
        }
        return buffer;
    }

    static final class Unexpected extends PerigeeException
    {
        private static final long serialVersionUID = 1L;

        Unexpected(final int templateId)
        {
            super(ErrorCode.FRAME_INVALID, "unexpected frame of template " + templateId);
        }
    }
}
