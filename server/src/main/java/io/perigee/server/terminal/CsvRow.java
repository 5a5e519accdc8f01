package io.perigee.server.terminal;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Writes one object as a row of CSV. The members of a nested object have columns such as {@code price.mantissa}. An
 * array or a map is one cell of JSON, and null is an empty cell. A text is quoted, and gets a leading apostrophe if a
 * spreadsheet would take it for a formula.
 */
public final class CsvRow implements ValueSink
{
    private static final Pattern FORMULA = Pattern.compile("[\\s\\p{Cntrl}]*[=+\\-@]|[\\t\\r]");

    private final Columns columns;
    private final String[] cells;
    /** The names of the open objects, each with a last dot. */
    private final ArrayDeque<String> prefixes = new ArrayDeque<>();
    private String column;
    /** Null outside an array. */
    private JsonText array;
    private int arrayDepth;
    private int length;

    /** The names of the cells of all rows. */
    public static final class Columns
    {
        private final Map<String, Integer> indexes = new LinkedHashMap<>();

        /** A name that is repeated has one column. */
        public Columns(final List<String> names)
        {
            names.forEach((name) -> indexes.putIfAbsent(name, indexes.size()));
        }

        public String header()
        {
            return indexes.keySet().stream().map((name) -> name.matches("[\\w.]+") ? name : quote(name))
                .collect(Collectors.joining(","));
        }
    }

    public CsvRow(final Columns columns)
    {
        this.columns = columns;
        cells = new String[columns.indexes.size()];
    }

    @Override
    public CsvRow beginObject()
    {
        if (null == array)
        {
            prefixes.push(prefixes.isEmpty() ? "" : column + ".");
        }
        else
        {
            array.beginObject();
        }

        return this;
    }

    @Override
    public CsvRow endObject()
    {
        if (null == array)
        {
            prefixes.pop();
        }
        else
        {
            array.endObject();
        }

        return this;
    }

    @Override
    public CsvRow beginArray()
    {
        array = (0 == arrayDepth++ ? new JsonText() : array).beginArray();
        return this;
    }

    @Override
    public CsvRow endArray()
    {
        array.endArray();
        if (0 == --arrayDepth)
        {
            put(quote(array.toString()));
            array = null;
        }

        return this;
    }

    @Override
    public CsvRow name(final String name)
    {
        if (null == array)
        {
            column = prefixes.element().concat(name);
        }
        else
        {
            array.name(name);
        }

        return this;
    }

    @Override
    public CsvRow value(final Object value)
    {
        if (null != array)
        {
            array.value(value);
        }
        else if (value instanceof Map || value instanceof Collection)
        {
            put(quote(new JsonText().value(value).toString()));
        }
        else if (null != value)
        {
            put(value instanceof Number || value instanceof Boolean ? value.toString() : quote(value.toString()));
        }

        return this;
    }

    @Override
    public CsvRow raw(final String json)
    {
        if (null == array)
        {
            put(json);
        }
        else
        {
            array.raw(json);
        }

        return this;
    }

    @Override
    public int length()
    {
        return length + (null == array ? 0 : array.length());
    }

    @Override
    public String toString()
    {
        final StringBuilder row = new StringBuilder(length + cells.length);
        for (int i = 0; i < cells.length; i++)
        {
            row.append(0 == i ? "" : ",").append(null == cells[i] ? "" : cells[i]);
        }

        return row.toString();
    }

    private void put(final String cell)
    {
        cells[columns.indexes.get(column)] = cell;
        length += cell.length();
    }

    private static String quote(final String text)
    {
        return (FORMULA.matcher(text).lookingAt() ? "\"'" : "\"") + text.replace("\"", "\"\"") + '"';
    }
}
