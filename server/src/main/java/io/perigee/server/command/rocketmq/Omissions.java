package io.perigee.server.command.rocketmq;

import io.perigee.server.terminal.Table;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The parts of RocketMQ's files that are not translated exactly, grouped by their reason. */
public final class Omissions
{
    private final Map<String, Set<String>> subjectsByReason = new TreeMap<>();

    void add(final String subject, final String reason)
    {
        subjectsByReason.computeIfAbsent(printable(reason), (key) -> new TreeSet<>()).add(printable(subject));
    }

    String text()
    {
        final StringBuilder text = new StringBuilder(subjectsByReason.isEmpty() ? "" : "\nNot translated exactly:\n");
        subjectsByReason.forEach((reason, subjects) ->
            text.append("- ").append(reason).append("\n    ").append(String.join(", ", subjects)).append('\n'));

        return text.toString();
    }

    Table table()
    {
        final Table table = new Table("SUBJECT", "REASON");
        subjectsByReason.forEach((reason, subjects) -> subjects.forEach((subject) -> table.row(subject, reason)));

        return table;
    }

    /** Text from a file must not control the terminal. */
    static String printable(final String text)
    {
        return text.replaceAll("\\p{C}", "?");
    }
}
