package io.perigee.broker.everything.check;

import io.perigee.protocol.ErrorCode;

import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The history of a run. It keeps the first violation, because clients catch what their callbacks throw. */
public final class Checker
{
    public final Sends sends = new Sends(this);
    /** Of the faults so far. */
    public final Set<Risk> risks = EnumSet.noneOf(Risk.class);

    private final LongSupplier clockMs;
    private final Consumer<Supplier<String>> notes;
    private final Map<String, BrokerLog> logs = new TreeMap<>();
    private final Map<String, Reading> readings = new TreeMap<>();
    private final Set<ErrorCode> explained = EnumSet.noneOf(ErrorCode.class);
    private Violation violation;

    /** @param notes gets a text for each event. */
    public Checker(final LongSupplier clockMs, final Consumer<Supplier<String>> notes)
    {
        this.clockMs = clockMs;
        this.notes = notes;
    }

    public BrokerLog log(final String broker)
    {
        return logs.computeIfAbsent(broker, (name) -> new BrokerLog(this, name));
    }

    /** The reading that the members of a group share. */
    public Reading group(final String name, final String topic, final Predicate<Sent> filter)
    {
        return readings.computeIfAbsent(name + " " + topic, (key) -> new Reading(this, name, topic, filter));
    }

    public List<Reading> groups()
    {
        return List.copyOf(readings.values());
    }

    /** Whether the operator has changed the list of a topic's queues. No other event may move a key. */
    public boolean mayChangeQueues()
    {
        return risks.contains(Risk.QUEUES) || risks.contains(Risk.BROKERS);
    }

    /** Whether the faults so far can have removed queues, or the end of a log. */
    public boolean mayLoseQueues()
    {
        return risks.contains(Risk.QUEUES) || logs.values().stream().anyMatch((log) -> log.takeBackCount > 0);
    }

    /** A fault explains these refusals from now on. */
    public void explain(final ErrorCode... codes)
    {
        explained.addAll(List.of(codes));
    }

    public void onRefused(final String client, final ErrorCode code)
    {
        require(explained.contains(code), Verdict.REFUSED, () -> code + " for " + client);
    }

    /** A list of brokers is whole or empty, unless the operator has deleted topics or restored a broker. */
    public void onListed(final List<String> listed, final List<String> brokers)
    {
        require(listed.containsAll(brokers) || listed.isEmpty() || risks.contains(Risk.QUEUES),
            Verdict.PARTIAL, () -> "the brokers " + brokers + " are listed as " + listed);
    }

    /** The first violation; null without one. */
    public Violation violation()
    {
        return violation;
    }

    /**
     * The first thing that must still happen.
     *
     * @param waiting describes each client or broker that does not work yet.
     * @param others  debts of readers.
     */
    public Optional<Violation> debt(final Stream<String> waiting, final Stream<Violation> others)
    {
        return waiting.findFirst().map((text) -> new Violation(Verdict.STUCK, text))
            .or(() -> sends.debts().findFirst()).or(others::findFirst);
    }

    public void require(final boolean holds, final Verdict verdict, final Supplier<String> detail)
    {
        if (!holds)
        {
            violation = null == violation ? new Violation(verdict, detail.get()) : violation;
            throw new AssertionError(violation);
        }
    }

    public void note(final Supplier<String> text)
    {
        notes.accept(text);
    }

    long nowMs()
    {
        return clockMs.getAsLong();
    }

    Stream<StoredTopic> topics(final String name)
    {
        return logs.values().stream().flatMap((log) -> log.topic(name).stream());
    }

    /** Also those of deleted topics with this name, which a restore can bring back. */
    Stream<Stored> allRecords(final String topic)
    {
        return logs.values().stream().flatMap((log) -> log.records.stream())
            .filter((record) -> topic.equals(record.topic.name));
    }

    /** The record that a reader has got. */
    Stored delivered(final String reader, final Sent sent, final Place place, final long offset)
    {
        note(() -> reader + " gets " + sent.id + " from " + place + "#" + offset);
        final Stored record = sent.last((each) -> offset == each.offset && place.equals(each.place));
        require(null != record, Verdict.INVENTED, () -> reader + " has got " + place + "#" + offset + ": " + sent);
        require(!record.isTakenBack || record.mayBeLost, Verdict.LOST, () -> reader + " has got " + sent);
        record.isPromised = true;
        return record;
    }
}
