package io.perigee.server.command.rocketmq;

import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.Table;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** The parts of RocketMQ's files that are not translated exactly, grouped by their reason. */
public final class Omissions
{
    private static final int MAX_LENGTH = 8 * 1024 * 1024;
    private static final Pattern CONTROL = Pattern.compile("\\p{C}");

    private final Map<String, Set<String>> subjectsByReason = new TreeMap<>();
    private long length;

    void add(final String subject, final String reason)
    {
        length += subject.length() + reason.length();
        if (length > MAX_LENGTH)
        {
            throw new CommandException(ErrorCode.CONFIGURATION_INVALID,
                "the list of entries that cannot be imported has more than " + MAX_LENGTH + " characters",
                "Name the right files, or import them in parts.");
        }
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
        return CONTROL.matcher(text).replaceAll("?");
    }
}
