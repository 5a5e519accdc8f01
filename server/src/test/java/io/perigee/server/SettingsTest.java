package io.perigee.server;

import io.perigee.settings.Setting;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Compares the page about settings with their declarations.
 */
class SettingsTest
{
    private static final String TABLES_START = "<!-- start of the generated tables -->\n";
    private static final String TABLES_END = "<!-- end of the generated tables -->\n";
    private static final Path PAGE = Path.of("..", "docs", "reference", "configuration.md");

    @Test
    void shouldHaveOneSettingForEachName()
    {
        assertEquals(KnownSettings.names().size(), new HashSet<>(KnownSettings.names()).size());
    }

    @Test
    void shouldDocumentEverySetting() throws IOException
    {
        final String page = Files.readString(PAGE);
        final int start = page.indexOf(TABLES_START) + TABLES_START.length();
        final StringBuilder tables = new StringBuilder();
        KnownSettings.bySection().forEach((title, settings) ->
        {
            tables.append("\n## ").append(title).append("\n\n| setting | default | meaning |\n|---|---|---|\n");
            settings.forEach((setting) -> tables.append(row(setting)));
        });
        final String expected =
            page.substring(0, start) + tables + '\n' + page.substring(page.indexOf(TABLES_END, start));
        if (Boolean.getBoolean("write.docs"))
        {
            Files.writeString(PAGE, expected);
        }
        assertEquals(expected, Files.readString(PAGE), PAGE + " is not up to date. This writes it: " +
            "mvn test -pl server -am -Dtest=SettingsTest -Dsurefire.failIfNoSpecifiedTests=false -Dwrite.docs=true");
    }

    private static String row(final Setting<?> setting)
    {
        final String defaultText = setting.defaultText().isEmpty() ? "" : "`" + setting.defaultText() + "`";
        return "| `" + setting.name() + "` | " + defaultText + " | " + setting.meaning() + " |\n";
    }
}
