package io.perigee.server.terminal;

import io.perigee.settings.Unit;
import picocli.CommandLine;

/**
 * Parses sizes such as 256 or 4k, as settings have them.
 */
public final class SizeConverter implements CommandLine.ITypeConverter<Integer>
{
    @Override
    public Integer convert(final String text)
    {
        try
        {
            return Math.toIntExact(Unit.BYTE.parse(text));
        }
        catch (final ArithmeticException | NumberFormatException ex)
        {
            throw new CommandLine.TypeConversionException(
                "'" + text + "' is not a size below 2g; write it like 256 or 4k");
        }
    }
}
