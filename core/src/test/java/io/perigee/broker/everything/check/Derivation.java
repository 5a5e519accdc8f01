package io.perigee.broker.everything.check;

import io.perigee.protocol.ErrorCode;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The outputs that a group makes in steps: one in each queue of its topic for each input, once and in order. */
public final class Derivation
{
    public static final int OUTPUTS = 2;

    public final Reading reading;

    private final Checker checker;
    private final String topic;
    /** For each input the outputs of each call of a handler. */
    private final Map<Stored, List<List<Sent>>> attempts = new LinkedHashMap<>();

    public Derivation(final Reading reading, final String topic)
    {
        this.checker = reading.checker;
        this.reading = reading;
        this.topic = topic;
    }

    /** A handler has got an input. Returns its outputs. */
    public List<Sent> onInput(
        final String member, final Sent sent, final Place place, final long offset, final int length)
    {
        final Stored input = checker.delivered(member, sent, place, offset);
        checker.require(reading.filter.test(sent), Verdict.UNSELECTED, () -> member + " has got " + sent);
        reading.requireNoGapBefore(input, member);
        reading.onSeen(sent);
        final List<Sent> outputs = new ArrayList<>();
        for (int queueId = 0; queueId < OUTPUTS; queueId++)
        {
            outputs.add(checker.sends.create(member, topic, length));
            outputs.get(queueId).place = new Place(place.broker(), topic, queueId);
        }
        attempts.computeIfAbsent(input, (key) -> new ArrayList<>()).add(outputs);
        reading.onConsumed(sent);
        return outputs;
    }

    /** The handler throws after it has added these outputs. */
    public void onFailed(final List<Sent> outputs)
    {
        outputs.forEach((output) -> output.refusal = ErrorCode.REQUEST_INVALID);
    }

    /** The program passes a failed input. Only this one may lack its outputs. */
    public void onSkipped(final Sent input)
    {
        input.records.forEach(reading::waive);
    }

    /** A processor reports that the outputs of its last call for an input are stored. */
    public void onStored(final List<Sent> outputs)
    {
        outputs.forEach((output) -> checker.sends.onAcknowledged(output, Sends.NO_OFFSET));
    }

    public Stream<Violation> debts(final Predicate<Place> queues)
    {
        return Stream.concat(reading.debts(queues), attempts.keySet().stream()
            .filter((input) -> queues.test(input.place)).map(this::debt).filter(Objects::nonNull));
    }

    private Violation debt(final Stored input)
    {
        final List<List<Sent>> stored = stored(input);
        checker.require(stored.size() <= 1 + reading.resetCount, Verdict.DOUBLED, () -> input + " has " + stored);
        if (stored.isEmpty())
        {
            return input.isGone() || !reading.wants(input) ?
                null : new Violation(Verdict.SKIPPED, reading.name + " has no outputs for " + input.sent);
        }

        checker.require(!input.isTakenBack, Verdict.INVENTED, () -> stored + " have outlived " + input);
        if (!stored.stream().flatMap(List::stream).allMatch(Sent::isStored))
        {
            return new Violation(Verdict.TORN, input + " has " + stored);
        }
        if (input.offset > 0 && 0 == reading.resetCount)
        {
            final Stored output = stored.get(0).get(0).current();
            stored(input.topic.queue(input.place.queueId()).get((int)input.offset - 1)).forEach((earlier) ->
                checker.require(earlier.get(0).current().position <= output.position, Verdict.REORDERED,
                    () -> earlier + " and " + stored));
        }
        return null;
    }

    private List<List<Sent>> stored(final Stored input)
    {
        return attempts.getOrDefault(input, List.of()).stream()
            .filter((outputs) -> outputs.stream().anyMatch(Sent::isStored)).toList();
    }
}
