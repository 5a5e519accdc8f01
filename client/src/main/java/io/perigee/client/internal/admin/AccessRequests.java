package io.perigee.client.internal.admin;

import io.perigee.client.AccessStatus;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeException;
import io.perigee.client.internal.session.Connection;
import io.perigee.client.internal.session.Deadline;
import io.perigee.client.internal.session.RequestProxy;
import io.perigee.protocol.AccessQueryEncoder;
import io.perigee.protocol.AccessReplyDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.PolicyApplyEncoder;
import io.perigee.protocol.PolicyPartDecoder;
import io.perigee.protocol.PolicyReadEncoder;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.SecurityMode;
import io.perigee.transport.session.BrokerSession;

import java.io.ByteArrayOutputStream;
import java.time.Duration;

import static io.perigee.client.internal.AccessRefusals.NEEDS_ADMIN;
import static io.perigee.client.internal.AccessRefusals.NEEDS_MONITOR;
import static io.perigee.client.internal.admin.PendingRequest.check;

/**
 * Writes and reads the policy of a broker in parts, and queries its access status.
 */
final class AccessRequests extends RequestProxy
{
    private static final int SCHEMA_VERSION = 12;
    private static final int MAX_PART_LENGTH = 1024;
    private static final int PART_OVERHEAD =
        MessageHeaderEncoder.ENCODED_LENGTH + PolicyApplyEncoder.BLOCK_LENGTH + PolicyApplyEncoder.partHeaderLength();
    private static final Duration RETRY_PAUSE = Duration.ofMillis(250);

    private final ClientContext context;
    private final BrokerAdmin admin;
    private final BrokerSession session;
    /** End of the part that was written last. */
    private int partEnd;

    /**
     * @param version     of the policy.
     * @param lengthBytes of the whole policy.
     * @param bytes       of this part.
     */
    record Part(long version, int lengthBytes, byte[] bytes)
    {
        static Part decode(final PolicyPartDecoder reply)
        {
            final byte[] bytes = new byte[reply.partLength()];
            reply.getPart(bytes, 0, bytes.length);
            return new Part(reply.policyVersion(), reply.lengthBytes(), bytes);
        }
    }

    AccessRequests(final ClientContext context, final BrokerAdmin admin, final Connection connection)
    {
        super(connection.session(), connection.namespace());
        this.context = context;
        this.admin = admin;
        this.session = connection.session();
    }

    static AccessStatus decode(final AccessReplyDecoder reply)
    {
        final SecurityMode mode =
            0 == reply.mode() ? SecurityMode.OFF : 1 == reply.mode() ? SecurityMode.OPTIONAL : SecurityMode.REQUIRED;
        return new AccessStatus(mode, reply.policyVersion(), reply.policyDigest(), reply.appliedMs(),
            reply.plainSessions(), reply.secureSessions(), reply.ownExpiryMs(), reply.nextExpiryMs(),
            reply.nextExpiryPrincipal());
    }

    AccessStatus status()
    {
        checkVersion();
        final PendingRequest query = admin.send(() ->
            write(new AccessQueryEncoder().wrapAndApplyHeader(scratch, 0, headerEncoder).encodedLength()));
        return check(query.ifDenied(NEEDS_MONITOR), "").access();
    }

    AccessStatus apply(final Policy policy)
    {
        final byte[] bytes = policy.encode();
        final Deadline deadline = new Deadline(context, admin.timeout());
        checkVersion();
        while (true)
        {
            final PendingRequest last = sendParts(bytes);
            if (!isPassing(last.status()) || deadline.isOver())
            {
                return check(last.ifDenied(NEEDS_ADMIN), "").access();
            }
            final Deadline pause = new Deadline(context, RETRY_PAUSE);
            while (!pause.isOver())
            {
                pause.checkInterrupt();
                pause.idle(admin.poll());
            }
        }
    }

    Policy read()
    {
        checkVersion();
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        long version = 0;
        while (true)
        {
            final Part part = check(admin.send(() -> write(new PolicyReadEncoder()
                .wrapAndApplyHeader(scratch, 0, headerEncoder).partOffset(bytes.size()).encodedLength()))
                .ifDenied(NEEDS_ADMIN), "").policyPart();
            if (bytes.size() > 0 && version != part.version)
            {
                bytes.reset();
                continue;
            }
            version = part.version;
            bytes.writeBytes(part.bytes);
            if (0 == part.bytes.length || bytes.size() >= Math.min(part.lengthBytes, Policy.MAX_LENGTH_BYTES))
            {
                return 0 == part.lengthBytes ? Policy.EMPTY : decode(bytes.toByteArray());
            }
        }
    }

    /** The broker collects parts for one session, so the next one starts with the first. */
    void onSessionEnded()
    {
        partEnd = 0;
    }

    /** Returns the last request, or the one that has failed. */
    private PendingRequest sendParts(final byte[] bytes)
    {
        partEnd = 0;
        PendingRequest request;
        do
        {
            request = admin.send(() -> writeNextPart(bytes));
        }
        while (ErrorCode.OK == request.status() && partEnd < bytes.length);
        return request;
    }

    private long writeNextPart(final byte[] bytes)
    {
        final int length =
            Math.min(bytes.length - partEnd, Math.min(MAX_PART_LENGTH, session.maxFrameLengthBytes() - PART_OVERHEAD));
        final long result = write(new PolicyApplyEncoder().wrapAndApplyHeader(scratch, 0, headerEncoder)
            .lengthBytes(bytes.length).partOffset(partEnd).putPart(bytes, partEnd, length).encodedLength());
        partEnd += result > 0 ? length : 0;
        return result;
    }

    private void checkVersion()
    {
        admin.awaitSession();
        if (session.handshake().schemaVersion() < SCHEMA_VERSION)
        {
            throw new PerigeeException(ErrorCode.VERSION_UNSUPPORTED,
                "broker " + session.handshake().brokerName() + " has no access control; it needs version 0.3");
        }
    }

    private static boolean isPassing(final ErrorCode status)
    {
        return switch (status)
        {
            case POLICY_UNSUPPORTED, OUTCOME_UNKNOWN, TERM_ENDED, NOT_LEADER -> true;
            default -> false;
        };
    }

    private static Policy decode(final byte[] bytes)
    {
        try
        {
            return Policy.decode(bytes);
        }
        catch (final IllegalArgumentException ex)
        {
            throw new PerigeeException(ErrorCode.POLICY_INVALID, ex.getMessage(), ex);
        }
    }
}
