package io.perigee.broker.access;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.append.UncommittedMetadata;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.request.Clients;
import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.broker.state.StoredPolicy;
import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordType;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.PolicyApplyDecoder;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.ReplyTags;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;

/** Takes a part of a policy, and appends the policy after its last part. An equal policy keeps its version. */
public final class PolicyApplyRequest extends AccessQueryRequest
{
    private final RecordWriter writer;
    private final UncommittedMetadata uncommitted;
    private int lengthBytes;
    private int partOffset;
    private byte[] part;
    /** Null unless this part has completed a valid policy. */
    private StoredPolicy wanted;

    public PolicyApplyRequest(final BrokerContext ctx, final RecordWriter writer, final UncommittedMetadata uncommitted)
    {
        super(PolicyApplyDecoder.TEMPLATE_ID, ctx, writer.waiting());
        this.writer = writer;
        this.uncommitted = uncommitted;
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        final PolicyApplyDecoder frame = new PolicyApplyDecoder().wrapAndApplyHeader(buffer, offset, header);
        lengthBytes = frame.lengthBytes();
        partOffset = frame.partOffset();
        part = new byte[frame.partLength()];
        frame.getPart(part, 0, part.length);
        return RequestKind.POLICY_APPLY;
    }

    @Override
    public boolean isChange()
    {
        return null != wanted || ErrorCode.OK.status() != status;
    }

    @Override
    public String changeDetail()
    {
        return ErrorCode.OK.status() != status ? explanation :
            "policy version " + reported.version() + " digest " + HexFormat.of().toHexDigits(reported.digest());
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        if (uncommitted.isChanging())
        {
            return false;
        }

        reported = ctx.access().policy();
        if (isRevoked(reported, session.identity))
        {
            // Its session is about to end, and must not undo that.
            return finish(ErrorCode.CREDENTIALS_REVOKED);
        }

        try
        {
            wanted = null == wanted ? addPart() : wanted;
        }
        catch (final IllegalArgumentException ex)
        {
            explanation = ex.getMessage();
            return finish(ErrorCode.POLICY_INVALID);
        }

        isDurable = null != wanted;
        return null == wanted || Arrays.equals(wanted.bytes(), reported.bytes()) || append();
    }

    /** The answer waits for the disk in async flush too, so that a power loss brings back no revoked user. */
    @Override
    public void complete(final Clients clients)
    {
        if (!tryAnswer(clients))
        {
            clients.answerLater((nowNs) -> tryAnswer(clients));
        }
    }

    private boolean tryAnswer(final Clients clients)
    {
        final boolean isDue = ErrorCode.OK.status() != status || ctx.positions().durable().get() >= endPosition;
        if (isDue)
        {
            clients.answer(this);
        }

        return isDue;
    }

    /** Returns null if further parts follow. */
    private StoredPolicy addPart()
    {
        final ByteBuffer earlier = session.policyParts;
        session.policyParts = null;
        final int maxLength = Math.min(Policy.MAX_LENGTH_BYTES, ctx.journal().get(JournalContext.SEGMENT_LENGTH) / 2);
        require(lengthBytes > 0 && lengthBytes <= maxLength,
            "it takes " + lengthBytes + " bytes, and this broker stores up to " + maxLength + "; use prefixes");

        final ByteBuffer parts = 0 == partOffset ? ByteBuffer.allocate(lengthBytes) : earlier;
        require(null != parts && lengthBytes == parts.capacity() && partOffset == parts.position() &&
            part.length <= parts.remaining(), "a part of it is missing; apply it again");
        if (parts.put(part).hasRemaining())
        {
            session.policyParts = parts;
            return null;
        }

        final StoredPolicy whole = StoredPolicy.of(reported.version() + 1, writer.clockMs(), parts.array());
        require(!isRevoked(whole, session.identity),
            "it revokes the credentials that apply it; apply it with those of another admin");
        require(!isRevoked(whole, ctx.identity().get()),
            "it revokes the credentials of this broker; replace the broker's file first");
        ReplyTags.checkRanges(whole.policy());
        return whole;
    }

    private boolean append()
    {
        final UnsafeBuffer body = new UnsafeBuffer(PolicyTable.body(wanted));
        final long end = writer.appendMetadata(RecordType.POLICY, 0, body, body.capacity());
        if (end < 0)
        {
            return refuseAppend(end);
        }

        uncommitted.onChange(end);
        reported = wanted;
        return true;
    }

    private static boolean isRevoked(final StoredPolicy stored, final Identity identity)
    {
        return null != identity && stored.policy().isRevoked(identity.serial());
    }

    private static void require(final boolean isValid, final String complaint)
    {
        if (!isValid)
        {
            throw new IllegalArgumentException(complaint);
        }
    }
}
