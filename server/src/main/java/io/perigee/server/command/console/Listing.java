package io.perigee.server.command.console;

import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.Table;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * A list that the server searches, sorts and divides into pages.
 *
 * @param columns names of the cells; the first is the name of a row.
 * @param rows    with a number, a text, a list or null in each cell.
 */
record Listing(List<String> columns, List<Object[]> rows)
{
    private static final int LIMIT_DEFAULT = 50;
    private static final int MAX_LIMIT = 1_000;

    String page(final Query query)
    {
        return page(columns.get(0), query);
    }

    String page(final String defaultSort, final Query query)
    {
        final String sort = query.text("sort", defaultSort);
        final boolean isDescending = sort.startsWith("-");
        final int column = columns.indexOf(sort.substring(isDescending ? 1 : 0));
        if (column < 0)
        {
            throw Query.invalid("sort is one of " + String.join(", ", columns) + ", not '" + sort + "'");
        }

        final Comparator<Object> ascending = Listing::compare;
        final Comparator<Object[]> order = Comparator.comparing(
            (final Object[] row) -> row[column], Comparator.nullsLast(isDescending ? ascending.reversed() : ascending))
            .thenComparing((row) -> row[0], ascending);
        final String part = query.text("search", "").toLowerCase(Locale.ROOT);
        final List<Object[]> found = rows.stream()
            .filter((row) -> !query.has("name") || query.text("name").equals(row[0]))
            .filter((row) -> row[0].toString().toLowerCase(Locale.ROOT).contains(part)).sorted(order).toList();

        final long skip = query.number("skip", 0, 0, Integer.MAX_VALUE);
        final Table table = new Table(columns.stream().map((name) -> "=" + name).toArray(String[]::new));
        found.stream().skip(skip).limit(query.number("limit", LIMIT_DEFAULT, 1, MAX_LIMIT)).forEach(table::row);

        return table.addTo(new JsonText().beginObject().field("total", rows.size()).field("found", found.size())
            .field("skip", skip).name("rows")).endObject().toString();
    }

    private static int compare(final Object left, final Object right)
    {
        return left instanceof Number number ?
            Double.compare(number.doubleValue(), ((Number)right).doubleValue()) :
            String.CASE_INSENSITIVE_ORDER.compare(left.toString(), right.toString());
    }
}
