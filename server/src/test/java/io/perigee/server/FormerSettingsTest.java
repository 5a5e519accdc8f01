package io.perigee.server;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.ClientContext;
import io.perigee.journal.JournalContext;
import io.perigee.nameserver.RegistrationContext;
import io.perigee.settings.FormerSettings;
import io.perigee.settings.Setting;
import io.perigee.settings.Settings;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.AeronServerContext;
import io.perigee.transport.aeron.driver.MediaDriverContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class FormerSettingsTest
{
    private final Properties before = (Properties)System.getProperties().clone();

    @AfterEach
    void restoreProperties()
    {
        System.setProperties(before);
    }

    @Test
    void shouldAcceptEachOldSettingWithItsOldDefault() throws URISyntaxException
    {
        final List<String> warnings = new ArrayList<>();
        final Map<String, String> values =
            ConfigFile.read(Path.of(getClass().getResource("defaults-0.1.conf").toURI()), warnings::add);
        System.getProperties().putAll(values);
        final PerigeeServerContext context = new PerigeeServerContext().conclude();

        assertEquals(93, values.size());
        assertEquals(1024, context.get(BrokerContext.MAX_PULLS));
        assertEquals(65_535, context.get(BrokerContext.MAX_ATTRIBUTES_LENGTH));
        assertTrue(warnings.removeIf((warning) -> warning.startsWith(BrokerContext.MAX_ATTRIBUTES_LENGTH.name())));
        assertEquals(
            values.keySet().stream().map(FormerSettings::warningIfIgnored).filter(Objects::nonNull).toList(), warnings);
    }

    @Test
    void shouldHaveASuccessorForEachNameThatIsNotIgnored()
    {
        assertEquals(
            FormerSettings.names().stream().filter((name) -> null != FormerSettings.find(name)).sorted().toList(),
            Settings.declaredBy(BrokerContext.class, JournalContext.class, AeronServerContext.class,
                MediaDriverContext.class, RegistrationContext.class, ClientContext.class, AeronClientContext.class)
                .stream().map(Setting::formerName).filter(Objects::nonNull).sorted().toList());
    }

    @Test
    void shouldPreferAPropertyWithTheOldNameToAFileWithTheNewOne(@TempDir final Path directory) throws IOException
    {
        System.setProperty("perigee.broker.max.flows", "7");
        System.setProperty("perigee.broker.max.hold", "3s");
        ConfigFile.load(Files.writeString(directory.resolve("a.conf"), "perigee.broker.max.pulls = 8"));

        assertEquals("perigee.broker.max.pulls=7 perigee.broker.max.hold=3s", new BrokerContext().toString());
    }
}
