package io.perigee.gateway;

import io.perigee.gateway.access.AccessControl;
import io.perigee.gateway.client.ClientTable;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.consume.Consuming;
import io.perigee.gateway.consume.Retries;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.pop.Popping;
import io.perigee.gateway.produce.Producing;
import io.perigee.gateway.request.RequestTable;
import io.perigee.gateway.route.Routes;

/**
 * Wires the features of the gateway to their requests, on the thread of the loop.
 */
final class Features
{
    final ClientTable clients;
    final RequestTable requests;

    Features(final GatewayContext context, final Loop loop, final Cluster cluster)
    {
        requests = new RequestTable(loop, new AccessControl());

        clients = new ClientTable(loop);
        clients.addRequests(requests);

        new Routes(cluster).addRequests(requests);

        final Consuming consuming = new Consuming(loop, cluster, clients);
        consuming.addRequests(requests);
        new Popping(loop, cluster, consuming, (broker, group) -> Retries.MAX_RETRIES).addRequests(requests);
        new Producing(loop, cluster, clients, consuming.retries()::route).addRequests(requests);
    }
}
