package io.perigee.client;

import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.settings.Setting;
import io.perigee.settings.Settings;
import io.perigee.testkit.PerigeeSimulation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.logging.Logger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@PerigeeSimulation(replicas = 1)
class BothApisSettingsTest extends ConsumerFixture
{
    private static final Map<Setting<?>, String> TEXTS = Map.of(
        ClientContext.NAMESERVERS, "simulation.invalid:9876", ClientContext.CLIENT_ID, "own",
        ClientContext.LINKS, "own", ClientContext.ADMIN_TOKEN, "secret", ClientContext.ROUTE_INTERVAL, "2s",
        ClientContext.ORDERLY_LEASE, "1s", ClientContext.MAX_IN_FLIGHT, "100", ClientContext.GAPS, "skip",
        ClientContext.KEY_BROKER, "named");

    private final Properties before = (Properties)System.getProperties().clone();

    @AfterEach
    void restoreProperties()
    {
        System.getProperties().keySet().retainAll(before.keySet());
        System.getProperties().putAll(before);
    }

    @Test
    void shouldFindNameServersUnderEitherName()
    {
        System.setProperty("perigee.namesrv.addr", "a:1");
        assertEquals("a:1", new ClientContext().nameServers());
        assertEquals("a:1", new ClientConfig().getNamesrvAddr());
        assertEquals("c:3", new ClientContext().nameServers("c:3").nameServers());
        assertEquals("127.0.0.1:9876", new ClientContext().ignoreProperties().nameServers());

        System.setProperty("perigee.client.nameservers", "b:2");
        assertEquals("b:2", new ClientContext().nameServers());
        assertEquals("a:1", new ClientConfig().getNamesrvAddr());

        System.setProperty("perigee.namesrv.addr", " ");
        assertEquals("b:2", new ClientConfig().getNamesrvAddr());
    }

    @Test
    void shouldNameClientsOfBothApis()
    {
        System.setProperty("perigee.client.name", "pricing");
        assertEquals("pricing", new ClientContext().clientId());
        assertEquals("pricing", new ClientConfig().getInstanceName());
    }

    @Test
    void shouldWarnOnceOfAPropertyThatIsNoSetting()
    {
        final Logger settingsLogger = Logger.getLogger("io.perigee.settings");
        final List<String> warnings = new ArrayList<>();
        settingsLogger.setFilter((record) -> !warnings.add(record.getMessage()));
        shutdowns.add(() -> settingsLogger.setFilter(null));
        System.setProperty("perigee.client.hold", "5s");
        System.setProperty("perigee.client.name", "pricing");
        System.setProperty("perigee.client.udp.mtu.length", "1408");
        System.setProperty("perigee.application.colour", "blue");

        PerigeeClient.connect(new ClientContext().nameServers(cluster.nameServer())).close();
        PerigeeClient.connect(new ClientContext().nameServers(cluster.nameServer())).close();

        assertEquals(List.of("PG-0002 there is no setting 'perigee.client.hold', so that system property has no " +
            "effect: remove it, or correct its name"), warnings);
    }

    @Test
    void shouldApplyEachSettingToBothApisOrLogThat() throws MQClientException
    {
        final var named = Settings.declaredBy(ClientContext.class).stream().filter((it) -> null != it.name()).toList();
        for (final Setting<?> setting : named)
        {
            System.setProperty(setting.name(), TEXTS.getOrDefault(setting, "1" + setting.defaultText()));
            assertNotEquals(new ClientContext().ignoreProperties().get(setting), new ClientContext().get(setting));
        }
        final OpenProducer classic = new OpenProducer();
        classic.setProducerGroup("both");
        classic.start();
        shutdowns.add(classic::shutdown);

        try (PerigeeClient client = PerigeeClient.connect(new ClientContext()))
        {
            for (final Setting<?> setting : named)
            {
                assertTrue(client.context().get(setting).equals(classic.context().get(setting)) ||
                    logged.stream().anyMatch((line) -> line.startsWith(setting + " applies")), setting.name());
            }
        }
    }

    private static final class OpenProducer extends DefaultMQProducer
    {
        ClientContext context() throws MQClientException
        {
            return client().context();
        }
    }
}
