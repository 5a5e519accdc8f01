package io.perigee.gateway;

import io.perigee.gateway.access.AccessControl;
import io.perigee.gateway.client.ClientTable;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.loop.Loop;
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
        new Producing(loop, cluster, clients, (request, message, send) -> send.accept(message)).addRequests(requests);
    }
}
