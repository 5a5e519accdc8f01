package io.perigee.server.command.admin;

import io.perigee.client.Admin;
import io.perigee.server.terminal.TimeConverter;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

import java.time.Instant;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Where to start in each queue of a topic.
 *
 * @param offset    {@link Admin#EARLIEST}, {@link Admin#LATEST} or an offset; unused with a time.
 * @param time      of the first message, or null.
 * @param lastCount number of messages before {@link Admin#LATEST}.
 */
public record QueueStart(long offset, Instant time, long lastCount)
{
    private static final Pattern OFFSET = Pattern.compile("\\d{1,18}");
    private static final Pattern LAST = Pattern.compile("-\\d{1,18}");

    private static QueueStart parse(final String text, final String furtherForms)
    {
        try
        {
            return switch (text.toLowerCase(Locale.ROOT))
            {
                case "earliest" -> new QueueStart(Admin.EARLIEST, null, 0);
                case "latest" -> new QueueStart(Admin.LATEST, null, 0);
                default -> OFFSET.matcher(text).matches() ? new QueueStart(Long.parseLong(text), null, 0) :
                    new QueueStart(0, new TimeConverter().convert(text), 0);
            };
        }
        catch (final TypeConversionException ex)
        {
            throw new TypeConversionException(
                "'" + text + "' is not earliest, latest, an offset, " + furtherForms + "or " + TimeConverter.EXAMPLES);
        }
    }

    /**
     * Parses a start point of the command line.
     */
    public static final class Converter implements ITypeConverter<QueueStart>
    {
        @Override
        public QueueStart convert(final String text)
        {
            return parse(text, "");
        }
    }

    /**
     * Also parses -N, the last N messages.
     */
    public static final class ReadConverter implements ITypeConverter<QueueStart>
    {
        @Override
        public QueueStart convert(final String text)
        {
            return LAST.matcher(text).matches() ?
                new QueueStart(Admin.LATEST, null, -Long.parseLong(text)) : parse(text, "-N, ");
        }
    }
}
