package io.perigee.gateway.session;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeException;
import io.perigee.client.internal.Namespace;
import io.perigee.client.internal.session.RequestProxy;
import io.perigee.gateway.cluster.Broker;
import io.perigee.protocol.AccessQueryEncoder;
import io.perigee.protocol.AccessReplyDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.PolicyPartDecoder;
import io.perigee.protocol.PolicyReadEncoder;
import io.perigee.protocol.access.EncodedPolicy;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.SecurityMode;
import io.perigee.transport.session.BrokerSession;

import java.io.ByteArrayOutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Reads the security mode and the policy of a broker. No request of a client can delay this session. */
public final class PolicySession
{
    private static final int FIRST_SCHEMA_VERSION = 12;

    private final RequestSession requests;
    private final Proxy proxy;

    /**
     * The state of access control at a broker.
     *
     * @param mode         of the broker.
     * @param policyDigest changes with the policy.
     * @param autoQueues   as {@link Broker#autoQueueCount()}.
     * @param maxUserBytes of the waiting messages of one user; unlimited at an older broker.
     */
    public record Status(SecurityMode mode, long policyDigest, int autoQueues, long maxUserBytes)
    {
    }

    public PolicySession(final ClientContext context, final String brokerName)
    {
        requests = new RequestSession(context, brokerName, () -> {});
        proxy = new Proxy(requests.connection.session(), requests.connection.namespace());
    }

    public int poll(final long nowNs)
    {
        return requests.poll(nowNs);
    }

    public void close()
    {
        requests.connection.close();
    }

    public CompletableFuture<Status> status()
    {
        return requests.run(() ->
            requests.connection.session().handshake().schemaVersion() < FIRST_SCHEMA_VERSION ?
            CompletableFuture.completedFuture(new Status(SecurityMode.OFF, 0, Broker.UNREPORTED, Long.MAX_VALUE)) :
            requests.answer(proxy.accessQuery(), AccessReplyDecoder.class, PolicySession::decode));
    }

    public CompletableFuture<EncodedPolicy> policy()
    {
        return requests.run(() -> readRest(new ByteArrayOutputStream(), 0));
    }

    private CompletableFuture<EncodedPolicy> readRest(final ByteArrayOutputStream bytes, final long version)
    {
        return requests.answer(proxy.policyRead(bytes.size()), PolicyPartDecoder.class, (reply) ->
        {
            check(reply.status());
            if (bytes.size() > 0 && version != reply.policyVersion())
            {
                return readRest(new ByteArrayOutputStream(), 0);
            }

            final byte[] part = new byte[reply.partLength()];
            reply.getPart(part, 0, part.length);
            bytes.writeBytes(part);
            if (part.length > 0 && bytes.size() < Math.min(reply.lengthBytes(), Policy.MAX_LENGTH_BYTES))
            {
                return readRest(bytes, reply.policyVersion());
            }
            return CompletableFuture.completedFuture(
                0 == bytes.size() ? EncodedPolicy.EMPTY : new EncodedPolicy(bytes.toByteArray()));
        }).thenCompose(Function.identity());
    }

    private static Status decode(final AccessReplyDecoder reply)
    {
        check(reply.status());

        return new Status(SecurityMode.values()[reply.mode()], reply.policyDigest(),
            Math.max(Broker.UNREPORTED, reply.autoQueues()),
            reply.maxUserWaitingBytes() < 0 ? Long.MAX_VALUE : reply.maxUserWaitingBytes());
    }

    private static void check(final int status)
    {
        if (ErrorCode.OK.status() != status)
        {
            throw new PerigeeException(ErrorCode.of(status), "the gateway needs credentials of the kind gateway");
        }
    }

    private static final class Proxy extends RequestProxy
    {
        Proxy(final BrokerSession session, final Namespace namespace)
        {
            super(session, namespace);
        }

        long accessQuery()
        {
            return write(new AccessQueryEncoder().wrapAndApplyHeader(scratch, 0, headerEncoder).encodedLength());
        }

        long policyRead(final int offset)
        {
            return write(new PolicyReadEncoder().wrapAndApplyHeader(scratch, 0, headerEncoder)
                .partOffset(offset).encodedLength());
        }
    }
}
