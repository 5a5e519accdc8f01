package io.perigee.client.internal.lowlatency.admin;

import io.perigee.client.AccessStatus;
import io.perigee.client.PerigeeException;
import io.perigee.client.internal.lowlatency.session.Answer;
import io.perigee.client.internal.lowlatency.session.Call;
import io.perigee.client.internal.lowlatency.session.RequestProxy;
import io.perigee.protocol.AccessQueryEncoder;
import io.perigee.protocol.AccessReplyDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.PolicyApplyEncoder;
import io.perigee.protocol.PolicyPartDecoder;
import io.perigee.protocol.PolicyReadEncoder;
import io.perigee.protocol.access.EncodedPolicy;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.SecurityMode;
import org.agrona.collections.MutableInteger;

import java.io.ByteArrayOutputStream;
import java.util.function.ToLongFunction;

/** The calls about access control. A policy is written and read in parts. */
public final class AccessCalls
{
    private static final int MAX_PART_LENGTH = 1024;
    private static final int PART_OVERHEAD =
        MessageHeaderEncoder.ENCODED_LENGTH + PolicyApplyEncoder.BLOCK_LENGTH + PolicyApplyEncoder.partHeaderLength();

    /**
     * The status, with the limits that a gateway applies.
     *
     * @param access       as an admin reports it.
     * @param autoQueues   of a topic that is created at its first use.
     * @param maxUserBytes of the waiting messages of one user.
     */
    public record Status(AccessStatus access, int autoQueues, long maxUserBytes)
    {
    }

    private record Part(long version, int policyLength, byte[] bytes)
    {
    }

    private AccessCalls()
    {
    }

    public static Call<Status> status()
    {
        return Call.reading(
            (out) -> out.write(out.frame(new AccessQueryEncoder()::wrapAndApplyHeader).encodedLength()),
            AccessCalls::readStatus);
    }

    /** It starts again if the policy changes between two parts. */
    public static Call<EncodedPolicy> policy()
    {
        return part(0).then((first) -> readAfter(first, new ByteArrayOutputStream()));
    }

    /** Write a policy from an offset on. The broker collects the parts of one session. */
    static Call<Status> apply(final byte[] policy, final int offset)
    {
        final MutableInteger end = new MutableInteger();
        final ToLongFunction<RequestProxy> writer = (out) ->
        {
            final int room = Math.min(MAX_PART_LENGTH, out.session().maxFrameLengthBytes() - PART_OVERHEAD);
            end.set(Math.min(policy.length, offset + room));
            return out.write(out.frame(new PolicyApplyEncoder()::wrapAndApplyHeader).lengthBytes(policy.length)
                .partOffset(offset).putPart(policy, offset, end.get() - offset).encodedLength());
        };
        return Call.reading(writer, AccessCalls::readStatus)
            .then((status) -> end.get() < policy.length ? apply(policy, end.get()) : Call.value(status));
    }

    private static Call<EncodedPolicy> readAfter(final Part last, final ByteArrayOutputStream bytes)
    {
        bytes.writeBytes(last.bytes);
        if (last.bytes.length > 0 && bytes.size() < Math.min(last.policyLength, Policy.MAX_LENGTH_BYTES))
        {
            return part(bytes.size()).then((next) -> last.version == next.version ? readAfter(next, bytes) : policy());
        }
        try
        {
            return Call.value(0 == last.policyLength ? EncodedPolicy.EMPTY : new EncodedPolicy(bytes.toByteArray()));
        }
        catch (final IllegalArgumentException ex)
        {
            throw new PerigeeException(ErrorCode.POLICY_INVALID, ex.getMessage(), ex);
        }
    }

    private static Call<Part> part(final int offset)
    {
        return Call.of((out) -> out.write(out.frame(new PolicyReadEncoder()::wrapAndApplyHeader)
            .partOffset(offset).encodedLength()), AccessCalls::decodePart);
    }

    private static Part decodePart(final Answer answer)
    {
        final PolicyPartDecoder reply = answer.as(new PolicyPartDecoder()::wrapAndApplyHeader);
        final byte[] bytes = new byte[reply.partLength()];
        reply.getPart(bytes, 0, bytes.length);
        return new Part(reply.policyVersion(), reply.lengthBytes(), bytes);
    }

    private static Call<Status> readStatus(final Answer answer)
    {
        final AccessReplyDecoder reply = answer.as(new AccessReplyDecoder()::wrapAndApplyHeader);
        final SecurityMode mode =
            0 == reply.mode() ? SecurityMode.OFF : 1 == reply.mode() ? SecurityMode.OPTIONAL : SecurityMode.REQUIRED;
        final AccessStatus access = new AccessStatus(mode, reply.policyVersion(), reply.policyDigest(),
            reply.appliedMs(), reply.plainSessions(), reply.secureSessions(), reply.ownExpiryMs(), reply.nextExpiryMs(),
            reply.nextExpiryPrincipal());
        return Call.done(answer.result(new Status(access, reply.autoQueues(), reply.maxUserWaitingBytes()))
            .explained(reply.explanation()));
    }
}
