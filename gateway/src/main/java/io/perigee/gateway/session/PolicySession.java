package io.perigee.gateway.session;

import io.perigee.client.ClientContext;
import io.perigee.client.internal.lowlatency.admin.AccessCalls;
import io.perigee.client.internal.lowlatency.admin.FailoverCalls;
import io.perigee.client.internal.lowlatency.session.Call;
import io.perigee.gateway.cluster.Broker;
import io.perigee.protocol.access.EncodedPolicy;
import io.perigee.protocol.access.SecurityMode;

import java.util.concurrent.CompletableFuture;

import static io.perigee.gateway.session.Futures.run;

/** Reads the security mode and the policy of a broker. No request of a client can delay this session. */
public final class PolicySession
{
    private final FailoverCalls requests;

    /**
     * The state of access control at a broker.
     *
     * @param mode         of the broker.
     * @param policyDigest changes with the policy.
     * @param autoQueues   as {@link Broker#autoQueueCount()}.
     * @param maxUserBytes of the waiting messages of one user.
     */
    public record Status(SecurityMode mode, long policyDigest, int autoQueues, long maxUserBytes)
    {
    }

    public PolicySession(final ClientContext context, final String brokerName)
    {
        requests = new FailoverCalls(context, brokerName, () -> {});
    }

    public int poll(final long nowNs)
    {
        return requests.poll(nowNs);
    }

    public void close()
    {
        requests.close();
    }

    public CompletableFuture<Status> status()
    {
        return run(requests, () -> explained(AccessCalls.status()).map(PolicySession::convert));
    }

    public CompletableFuture<EncodedPolicy> policy()
    {
        return run(requests, () -> explained(AccessCalls.policy()));
    }

    private static Status convert(final AccessCalls.Status status)
    {
        return new Status(status.access().mode(), status.access().policyDigest(),
            status.autoQueues(), status.maxUserBytes());
    }

    private static <T> Call<T> explained(final Call<T> call)
    {
        return call.handle(
            (result) -> Call.done(result.explained("the gateway needs credentials of the kind gateway")));
    }
}
