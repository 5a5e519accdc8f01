package io.perigee.server.terminal;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Rows of values, printed as aligned columns or as a JSON array of objects.
 */
public final class Table
{
    private static final String GAP = "  ";
    private static final String NONE = "-";
    private static final Pattern UNPRINTABLE =
        Pattern.compile("[\\p{Cc}\\u061c\\u200e\\u200f\\u2028-\\u202e\\u2066-\\u2069]");

    private final List<Object[]> rows = new ArrayList<>();
    private final String[] heads;
    private final String[] names;

    /**
     * A column is a head and a JSON name, as in {@code STORED=storeTimestampMs}; a head alone is also the name, in
     * lower case. Text omits a column without a head, and JSON one without a name.
     */
    public Table(final String... columns)
    {
        heads = new String[columns.length];
        names = new String[columns.length];
        for (int i = 0; i < columns.length; i++)
        {
            final int end = columns[i].indexOf('=');
            heads[i] = end < 0 ? columns[i] : columns[i].substring(0, end);
            names[i] = end < 0 ? columns[i].toLowerCase(Locale.ROOT) : columns[i].substring(end + 1);
        }
    }

    /** Adds a row. Null is printed as a dash, and omitted in JSON. */
    public Table row(final Object... cells)
    {
        if (cells.length != heads.length)
        {
            throw new IllegalArgumentException("cells: " + cells.length + ", columns: " + heads.length);
        }
        rows.add(cells);
        return this;
    }

    public String text(final boolean isJson)
    {
        return isJson ? addTo(new JsonText()).toString() : toString().stripTrailing();
    }

    public JsonText addTo(final JsonText json)
    {
        json.beginArray();
        for (final Object[] row : rows)
        {
            json.beginObject();
            for (int i = 0; i < row.length; i++)
            {
                if (null != row[i] && !names[i].isEmpty())
                {
                    json.field(names[i], row[i] instanceof Instant ? ((Instant)row[i]).toEpochMilli() : row[i]);
                }
            }
            json.endObject();
        }
        return json.endArray();
    }

    /** Escapes the characters that could control the terminal, end the line, or reorder the text around them. */
    public static String printable(final String text)
    {
        return UNPRINTABLE.matcher(text).replaceAll((found) ->
        {
            final char c = found.group().charAt(0);
            return c <= 0xFF ? "\\\\x" + HexFormat.of().toHexDigits((byte)c) : "\\\\u" + HexFormat.of().toHexDigits(c);
        });
    }

    @Override
    public String toString()
    {
        final StringBuilder[] lines = new StringBuilder[rows.size() + 1];
        for (int i = 0; i < lines.length; i++)
        {
            lines[i] = new StringBuilder();
        }
        for (int column = 0; column < heads.length; column++)
        {
            if (!heads[column].isEmpty())
            {
                append(lines, column);
            }
        }

        final StringBuilder text = new StringBuilder();
        for (final StringBuilder line : lines)
        {
            text.append(line.toString().stripTrailing()).append(System.lineSeparator());
        }
        return text.toString();
    }

    /** Appends a column, as wide as its longest cell. Numbers are right-aligned. */
    private void append(final StringBuilder[] lines, final int column)
    {
        final List<String> cells = new ArrayList<>(List.of(heads[column]));
        rows.forEach((row) -> cells.add(null == row[column] ? NONE : printable(row[column].toString())));
        final int width = cells.stream().mapToInt(String::length).max().orElse(0);
        final boolean isNumber = !rows.isEmpty() && cells.stream().skip(1).allMatch(Table::isNumber);
        for (int i = 0; i < lines.length; i++)
        {
            final String space = " ".repeat(width - cells.get(i).length());
            lines[i].append(lines[i].isEmpty() ? "" : GAP)
                .append(isNumber ? space + cells.get(i) : cells.get(i) + space);
        }
    }

    private static boolean isNumber(final String cell)
    {
        return NONE.equals(cell) || !cell.isEmpty() && Character.isDigit(cell.charAt(0));
    }
}
