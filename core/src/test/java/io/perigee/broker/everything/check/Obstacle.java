package io.perigee.broker.everything.check;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A cause in a program for which inputs may wait. A report must name it, and the other queues must continue.
 *
 * @param isNamedBy tests the text of a report.
 * @param mayHold   the queues that may wait.
 */
public record Obstacle(String description, Predicate<String> isNamedBy, Predicate<Place> mayHold)
{
    /** Accepts a text that has each of these names or numbers as a word. */
    public static Predicate<String> naming(final Object... words)
    {
        return Stream.of(words).map((word) -> Pattern.compile("\\b" + word + "\\b").asPredicate())
            .reduce((text) -> true, Predicate::and);
    }

    public static Predicate<String> namingInput(final String topic, final int queueId, final long offset)
    {
        return namingQueue(topic, queueId).and(naming("(offset |#)" + offset));
    }

    public static Predicate<String> namingQueue(final String topic, final int queueId)
    {
        return naming(topic, "(queue |queueId=|/)" + queueId);
    }

    /**
     * The promise that the client has not kept yet.
     *
     * @param debts gives the unprocessed inputs of some queues.
     */
    public Optional<Violation> debt(
        final List<String> reports, final Function<Predicate<Place>, Stream<Violation>> debts)
    {
        if (reports.stream().noneMatch(isNamedBy))
        {
            return Optional.of(new Violation(Verdict.SILENT, description + ", and the last reports are " +
                reports.subList(Math.max(0, reports.size() - 2), reports.size())));
        }
        return debts.apply(mayHold.negate()).findFirst()
            .map((debt) -> new Violation(Verdict.BLOCKED, description + ", and " + debt.detail()));
    }
}
