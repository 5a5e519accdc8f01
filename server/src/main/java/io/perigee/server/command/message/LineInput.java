package io.perigee.server.command.message;

import io.perigee.server.terminal.LineReader;
import io.perigee.settings.TypedText;

import java.io.CharConversionException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * A message for each line, with a key before a separator. Lines of text that were probably meant otherwise are
 * published as they are, with one warning for each kind.
 */
public final class LineInput implements MessageInput
{
    private static final Pattern JSON_OF_SUB = Pattern.compile("\\[?\\{\"topic\":\".*\"storeTimestampMs\":");
    private static final String USUAL_SEPARATORS = ",;\t|";
    private static final int SAMPLE_LENGTH = 1024;

    private final Set<String> given = new HashSet<>();
    private final LineReader reader;
    private final String separatorText;
    private final byte[] separator;
    private final Consumer<String> warnings;
    private String firstLine;
    private long lineCount;
    private long keylessCount;
    private long firstKeylessLine;
    private long emptyCount;

    /**
     * @param separator between the key and the body; null for none.
     */
    public LineInput(final LineReader reader, final String separator, final Consumer<String> warnings)
    {
        this.reader = reader;
        this.separatorText = separator;
        this.separator = null == separator ? null : separator.getBytes(StandardCharsets.UTF_8);
        this.warnings = warnings;
    }

    @Override
    public InputMessage next() throws IOException
    {
        final byte[] line = nextLine();
        if (null == line)
        {
            warnAtEnd();
            return null;
        }
        if (1 == ++lineCount)
        {
            firstLine = new String(line, 0, Math.min(line.length, SAMPLE_LENGTH), StandardCharsets.UTF_8);
        }

        // A line that lacks its end is all body, which the publisher rejects as too long.
        final int keyEnd = reader.isCut(line) ? -1 : keyEnd(line);
        final byte[] key = keyEnd < 0 ? null : Arrays.copyOf(line, keyEnd);
        if (null == key && !reader.isCut(line) && 1 == ++keylessCount)
        {
            firstKeylessLine = lineCount;
        }
        if (reader.isText() && !reader.isCut(line))
        {
            check(line, key);
        }
        return new InputMessage(lineCount, key, line, keyEnd < 0 ? 0 : keyEnd + separator.length);
    }

    private byte[] nextLine() throws IOException
    {
        try
        {
            return reader.next();
        }
        catch (final CharConversionException ex)
        {
            throw new IOException(ex.getMessage() + ", or publish its lines byte for byte with --raw", ex);
        }
    }

    /** Offset of the first separator; -1 if there is none. */
    private int keyEnd(final byte[] line)
    {
        for (int i = 0; null != separator && i + separator.length <= line.length; i++)
        {
            if (Arrays.equals(line, i, i + separator.length, separator, 0, separator.length))
            {
                return i;
            }
        }
        return -1;
    }

    private void check(final byte[] line, final byte[] key)
    {
        emptyCount = 0 == line.length ? emptyCount + 1 : 0;
        if (1 == lineCount && JSON_OF_SUB.matcher(firstLine).lookingAt())
        {
            warnOnce("is a message in JSON, and becomes a body; --json reads its key, tag and body");
        }
        if (1 == lineCount && null != separator && firstLine.matches("sep=."))
        {
            warnOnce("is a spreadsheet's note of its separator, and becomes a message; remove it");
        }
        final String keyText = null == key ? "" : new String(key, StandardCharsets.UTF_8);
        if (!keyText.equals(TypedText.unquote(keyText)) || keyText.indexOf(';') >= 0 || keyText.indexOf('\t') >= 0)
        {
            warnOnce("has a key with quotes, outer blanks or another separator, which count as a part of it");
        }
    }

    private void warnOnce(final String predicate)
    {
        if (given.add(predicate))
        {
            warnings.accept("line " + lineCount + " " + predicate);
        }
    }

    private void warnAtEnd()
    {
        if (null != separator && keylessCount > 0 && keylessCount == lineCount)
        {
            warnings.accept("no line has the key separator " + shown(separatorText) + ", so no message has a key" +
                USUAL_SEPARATORS.chars().filter((c) -> firstLine.indexOf(c) >= 0)
                .mapToObj((c) -> "; try --key-separator " + shown(Character.toString(c))).findFirst().orElse(""));
        }
        else if (null != separator && keylessCount > 0)
        {
            warnings.accept(keylessCount + " of " + lineCount + " lines lack the key separator " +
                shown(separatorText) + " and have no key; the first is line " + firstKeylessLine);
        }
        else if (emptyCount > 0)
        {
            warnings.accept("the empty lines at the end, from line " + (lineCount - emptyCount + 1) +
                " on, are published as empty messages");
        }
    }

    private static String shown(final String separator)
    {
        return "'" + separator.replace("\t", "\\t") + "'";
    }
}
