package io.perigee.broker.access;

import io.perigee.broker.request.Clients;
import io.perigee.broker.request.Request;
import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.broker.state.AccessState;
import io.perigee.broker.state.StoredPolicy;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.PolicyPartEncoder;
import io.perigee.protocol.PolicyReadDecoder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** Reads a part of the policy in force. */
public final class PolicyReadRequest extends Request
{
    private static final int HEADER_LENGTH =
        MessageHeaderEncoder.ENCODED_LENGTH + PolicyPartEncoder.BLOCK_LENGTH + PolicyPartEncoder.partHeaderLength();

    private final AccessState access;
    private StoredPolicy stored = StoredPolicy.NONE;
    private int partOffset;

    public PolicyReadRequest(final AccessState access)
    {
        super(PolicyReadDecoder.TEMPLATE_ID);
        this.access = access;
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        partOffset = Math.max(0, new PolicyReadDecoder().wrapAndApplyHeader(buffer, offset, header).partOffset());
        return RequestKind.POLICY_READ;
    }

    @Override
    public boolean isChange()
    {
        return false;
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        stored = access.policy();
        return true;
    }

    @Override
    public int encode(final MutableDirectBuffer buffer, final MessageHeaderEncoder header)
    {
        final byte[] bytes = stored.bytes();
        final int start = Math.min(partOffset, bytes.length);
        final int room = Math.min(Clients.MAX_FRAME_LENGTH, session.link().maxFrameLengthBytes()) - HEADER_LENGTH;
        return new PolicyPartEncoder().wrapAndApplyHeader(buffer, 0, header)
            .policyVersion(stored.version()).status(status).lengthBytes(bytes.length)
            .putPart(bytes, start, Math.min(Math.max(0, room), bytes.length - start)).encodedLength();
    }
}
