package io.perigee.gateway.standby;

import io.perigee.gateway.client.ClientTable;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.request.Need;
import io.perigee.gateway.request.Request;

import java.util.Set;

/**
 * Keeps consumers with an old route away from a standby, which would take their groups from the active gateway. Sends
 * work at both. Connections stay open, because a client's producers share them, and a close drops one-way sends.
 */
public final class Standby implements Need
{
    private static final Set<Integer> OF_GROUPS = Set.of(
        RequestCode.HEART_BEAT, RequestCode.PULL_MESSAGE, RequestCode.LITE_PULL_MESSAGE,
        RequestCode.UPDATE_CONSUMER_OFFSET, RequestCode.CONSUMER_SEND_MSG_BACK, RequestCode.LOCK_BATCH_MQ,
        RequestCode.POP_MESSAGE, RequestCode.ACK_MESSAGE, RequestCode.CHANGE_MESSAGE_INVISIBLETIME);

    public Standby(final Loop loop, final Cluster cluster, final ClientTable clients)
    {
        cluster.onBroker((broker) ->
            new Election(loop, cluster.client(), broker, () -> clients.removeConsumers(broker)).join());
    }

    @Override
    public void check(final Request request)
    {
        final Broker broker = request.broker();
        if (null != broker && OF_GROUPS.contains(request.command().code()))
        {
            broker.checkServedHere();
        }
    }
}
