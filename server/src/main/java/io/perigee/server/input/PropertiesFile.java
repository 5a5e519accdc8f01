package io.perigee.server.input;

import io.perigee.settings.TypedText;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.function.Consumer;

/**
 * Reads Java properties in the order of their lines.
 */
public final class PropertiesFile
{
    private PropertiesFile()
    {
    }

    public static boolean hasSuffix(final Path path)
    {
        return path.toString().toLowerCase(Locale.ROOT).endsWith(".properties");
    }

    /** A value without the comment after it. A # within quotes at its start belongs to the value. */
    public static String withoutComment(final String value)
    {
        return value.replaceFirst("^((?:\"[^\"]*+\"|'[^']*+')?+.*?)\\h#.*", "$1");
    }

    /** The values as they are written, with the blanks after them. */
    public static Map<String, String> parse(final TextFile file, final Consumer<String> warnings)
    {
        final Map<String, String> values = new LinkedHashMap<>();
        final Properties receiver = new Properties()
        {
            private static final long serialVersionUID = 1L;

            @Override
            public Object put(final Object key, final Object value)
            {
                final String name = TypedText.strip((String)key);
                if (!name.isEmpty() && null != values.put(name, (String)value))
                {
                    warnings.accept(file.path() + " sets " + name + " twice; the last value is used");
                }
                return null;
            }
        };
        try
        {
            // Properties take neither the comments of INI files, nor a backslash before a word such as "users".
            receiver.load(new StringReader(file.text().replaceAll("(?m)^\\h*;", "#")
                .replaceAll("(?<!\\\\)\\\\u(?!\\p{XDigit}{4})", "\\\\\\\\u")));
            return values;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
