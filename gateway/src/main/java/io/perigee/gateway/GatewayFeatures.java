package io.perigee.gateway;

import io.perigee.gateway.access.AccessControl;
import io.perigee.gateway.admin.Assignments;
import io.perigee.gateway.admin.BrokerCalls;
import io.perigee.gateway.admin.ClientAdmin;
import io.perigee.gateway.admin.ClusterAdmin;
import io.perigee.gateway.admin.GroupAdmin;
import io.perigee.gateway.admin.KeyValueAdmin;
import io.perigee.gateway.admin.MessageAdmin;
import io.perigee.gateway.admin.OffsetAdmin;
import io.perigee.gateway.admin.OffsetReports;
import io.perigee.gateway.admin.StoredSettings;
import io.perigee.gateway.admin.TopicAdmin;
import io.perigee.gateway.client.ClientTable;
import io.perigee.gateway.client.StandIns;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.consume.Consuming;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.pop.Popping;
import io.perigee.gateway.produce.Producing;
import io.perigee.gateway.remoting.RemotingServer;
import io.perigee.gateway.request.HandlerTable;
import io.perigee.gateway.route.Routes;
import io.perigee.gateway.session.ReadAhead;
import io.perigee.gateway.standby.GatewayMode;
import io.perigee.gateway.standby.Standby;
import io.perigee.gateway.stats.BrokerStatus;
import io.perigee.gateway.stats.ClientReporter;
import io.perigee.gateway.stats.Traffic;

/**
 * Wires the features of the gateway to their requests, on the thread of the loop.
 */
final class GatewayFeatures
{
    final AccessControl access;
    final ClientTable clients;
    final HandlerTable requests;
    final Consuming consuming;
    final Producing producing;

    GatewayFeatures(final GatewayContext context, final Loop loop, final Cluster cluster, final RemotingServer server)
    {
        access = new AccessControl(loop, cluster, context.get(GatewayContext.SECRETS), context.textDecoder(),
            context.get(GatewayContext.PLAIN_SIGNATURES), context.get(GatewayContext.LOOPBACK), context.auditHandler());
        requests = new HandlerTable(loop, cluster, access);

        clients = new ClientTable(loop);
        clients.addRequests(requests);
        requests.chooseBrokerBy(new StandIns(loop, cluster, clients));
        if (GatewayMode.ELECTED == context.get(GatewayContext.MODE))
        {
            requests.requireOfAll(new Standby(loop, cluster, clients));
        }

        new Routes(cluster, access::whenAllReady).addRequests(requests);

        consuming = new Consuming(
            loop, cluster, clients, new ReadAhead(server::isShortOfMemory), context.get(GatewayContext.GROUP_START));
        final StoredSettings settings = new StoredSettings(loop, cluster);
        consuming.addRequests(requests);
        new Popping(loop, cluster, consuming, settings::maxRetries).addRequests(requests);
        producing = new Producing(loop, cluster, clients, consuming.retries()::route,
            (broker) -> consuming.at(broker).session(), context.get(GatewayContext.LAST_VALUE_QUEUE));
        producing.addRequests(requests);

        final Traffic traffic = new Traffic(loop, cluster);
        traffic.addRequests(requests);
        ClientReporter.start(loop, cluster, clients, requests, (broker) -> consuming.at(broker).session());
        new BrokerStatus(loop, traffic).addRequests(requests);

        final BrokerCalls brokerCalls = new BrokerCalls(cluster, access);
        final GroupAdmin groups = new GroupAdmin(settings, clients, consuming);
        groups.addRequests(requests);
        new Assignments(cluster, clients, settings).addRequests(requests);
        new ClusterAdmin(loop, cluster, brokerCalls, clients).addRequests(requests);
        new KeyValueAdmin(brokerCalls, settings).addRequests(requests);
        new TopicAdmin(loop, cluster, brokerCalls, settings).addRequests(requests);
        new OffsetReports(clients, settings, consuming, traffic).addRequests(requests);
        new OffsetAdmin(groups, consuming).addRequests(requests);
        new ClientAdmin(loop, clients).addRequests(requests);
        new MessageAdmin(cluster, brokerCalls).addRequests(requests);
    }
}
