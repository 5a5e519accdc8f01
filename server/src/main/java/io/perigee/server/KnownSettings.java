package io.perigee.server;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.ClientContext;
import io.perigee.gateway.GatewayContext;
import io.perigee.journal.JournalContext;
import io.perigee.nameserver.NameServerContext;
import io.perigee.nameserver.RegistrationContext;
import io.perigee.platform.thread.PlacementSettings;
import io.perigee.settings.Setting;
import io.perigee.settings.Settings;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.AeronServerContext;
import io.perigee.transport.aeron.driver.MediaDriverContext;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * All settings that operators can change, in the order of the documentation.
 */
final class KnownSettings
{
    private static final List<Setting<?>> ALL = bySection().values().stream().flatMap(List::stream).toList();

    private KnownSettings()
    {
    }

    static Map<String, List<Setting<?>>> bySection()
    {
        final Map<String, List<Setting<?>>> sections = new LinkedHashMap<>();
        sections.put("Broker", of(BrokerContext.class));
        sections.put("Journal", of(JournalContext.class));
        sections.put("Transport", of(AeronServerContext.class, MediaDriverContext.class));
        sections.put("NameServer and registration",
            of(PerigeeServerContext.class, NameServerContext.class, RegistrationContext.class));
        sections.put("Gateway", of(GatewayContext.class));
        sections.put("Clients", of(ClientContext.class, AeronClientContext.class));
        sections.put("Broker and clients", of(PlacementSettings.class));
        return sections;
    }

    static List<String> names()
    {
        return ALL.stream().map(Setting::name).toList();
    }

    /** The setting of a name, null if there is none. */
    static Setting<?> find(final String name)
    {
        return ALL.stream().filter((setting) -> name.equals(setting.name())).findFirst().orElse(null);
    }

    private static List<Setting<?>> of(final Class<?>... contexts)
    {
        return Settings.declaredBy(contexts).stream().filter((setting) -> null != setting.name()).toList();
    }
}
