package io.perigee.broker.everything.fault;

import io.perigee.broker.everything.check.Verdict;
import io.perigee.client.Admin;
import io.perigee.client.ClientInfo;
import io.perigee.protocol.ClientTraffic;

import java.util.List;

/** The operator lists the clients of a broker, and disconnects the slowest or any other. */
final class Disconnect extends Fault
{
    private boolean hasDisconnected;

    Disconnect(final Scene scene)
    {
        super(scene);
    }

    @Override
    public boolean inject()
    {
        hasDisconnected = false;
        world.operator.attempt(world.any(cluster.brokers), this::disconnectOne);
        return hasDisconnected;
    }

    private void disconnectOne(final Admin admin)
    {
        final List<ClientInfo> listed = admin.listClients("");
        final List<ClientInfo> others =
            listed.stream().filter((client) -> !client.name().startsWith(world.operator.process.name + "-")).toList();
        world.checker.require(others.size() < listed.size(), Verdict.SILENT, () -> "the list lacks the operator");
        for (final ClientInfo client : listed)
        {
            final ClientTraffic traffic = client.traffic();
            world.checker.require(traffic.lag() >= 0 && traffic.lagBytes() >= 0 && traffic.readPerSecond() >= 0 &&
                traffic.writtenPerSecond() >= 0, Verdict.INVENTED, () -> client.name() + " is listed with " + traffic);
        }

        if (!others.isEmpty())
        {
            final ClientInfo client = random.nextBoolean() ? others.get(0) : world.any(others);
            world.note(() -> "of " + client.name());
            hasDisconnected = admin.disconnectClient(client);
        }
    }
}
