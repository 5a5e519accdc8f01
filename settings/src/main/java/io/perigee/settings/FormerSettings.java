package io.perigee.settings;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import static io.perigee.settings.Setting.count;
import static io.perigee.settings.Setting.duration;
import static io.perigee.settings.Setting.longSize;
import static io.perigee.settings.Setting.size;

/**
 * The settings of version 0.1 that are no longer offered. Each is read by its successor, which names it with
 * {@link Setting#formerly(String)}, or is ignored with a warning.
 */
public final class FormerSettings
{
    /** With the defaults and bounds of their time. */
    private static final List<Setting<?>> MAPPED = List.of(
        duration("perigee.broker.keep.alive.interval", "300ms", "1ns", "24h", ""),
        duration("perigee.broker.max.hold", "15s", "1ns", "24h", ""),
        duration("perigee.broker.train.timeout", "10s", "1ns", "24h", ""),
        duration("perigee.broker.offsets.interval", "200ms", "1ns", "24h", ""),
        duration("perigee.broker.checkpoint.interval", "10s", "1ns", "24h", ""),
        count("perigee.broker.max.in.flight", 16_384, 1, 1 << 20, ""),
        count("perigee.broker.max.flows", 1024, 1, 1 << 20, ""),
        count("perigee.broker.max.searches", 16, 1, 1024, ""),
        longSize("perigee.journal.consume.queue.page.pool", "64m", "256k", "1024g", ""),
        longSize("perigee.journal.key.index.memory", "64m", "256k", "8g", ""),
        size("perigee.journal.metadata.reserve", "64m", "0", "1g", ""),
        duration("perigee.transport.handshake.timeout", "2s", "1ms", "10m", ""),
        duration("perigee.driver.timer.interval", "100ms", "1ms", "1s", ""),
        duration("perigee.driver.image.liveness.timeout", "10s", "2ms", "10m", ""),
        duration("perigee.driver.client.liveness.timeout", "10s", "1s", "10m", ""),
        longSize("perigee.driver.min.shared.memory", "48m", "0", "1024g", ""),
        duration("perigee.registration.resend.interval", "200ms", "1ns", "24h", ""),
        duration("perigee.client.hold", "15s", "1ms", "1h", ""),
        duration("perigee.client.keepalive.interval", "300ms", "1ns", "30m", ""),
        duration("perigee.client.session.connect.timeout", "4s", "1ms", "1h", ""),
        duration("perigee.client.nameserver.resend", "200ms", "1ns", "1h", ""),
        duration("perigee.client.reconnect.min", "100ms", "1ms", "1h", ""),
        duration("perigee.client.reconnect.max", "2s", "1ms", "1h", ""),
        duration("perigee.client.connect.timeout", "3s", "1ms", "10m", ""));

    /** They tuned what is gone, or what is now derived from other settings. */
    private static final List<String> IGNORED = List.of(
        "perigee.broker.ring.capacity", "perigee.broker.slab.length", "perigee.broker.max.force.length",
        "perigee.broker.trusted.tail.length", "perigee.broker.cold.read.rate",
        "perigee.journal.force.mode", "perigee.journal.force.ahead", "perigee.journal.touch.ahead",
        "perigee.journal.fill.write.length", "perigee.journal.consume.queue.file.entries",
        "perigee.journal.max.message.length",
        "perigee.transport.ipc.mtu.length", "perigee.transport.max.links", "perigee.transport.max.client.term.length",
        "perigee.transport.request.port",
        "perigee.driver.threading", "perigee.driver.idle.strategy",
        "perigee.client.pull.term.length", "perigee.client.ipc.mtu.length");

    private static final List<String> EMPTY_FOR_DEFAULT =
        List.of("perigee.broker.idle.strategy", "perigee.broker.flush.mode", "perigee.broker.threading");

    private static final Bounds POSITIVE = new Bounds(1, Long.MAX_VALUE);
    private static final Bounds TERM_LENGTH = new Bounds(64 * 1024, 1 << 30);
    /** Settings whose bounds are narrower now. */
    private static final Map<String, Bounds> WIDER_BOUNDS = Map.of(
        "perigee.broker.max.attributes.length", new Bounds(0, 1 << 30),
        "perigee.broker.max.queues.per.topic", new Bounds(1, 1 << 24),
        "perigee.journal.retention.time", POSITIVE,
        "perigee.journal.retention.interval", POSITIVE,
        "perigee.journal.key.index.memory", new Bounds(1L << 30, 1L << 36),
        "perigee.journal.scrub.interval", POSITIVE,
        "perigee.journal.metadata.reserve", POSITIVE,
        "perigee.transport.ack.term.length", TERM_LENGTH,
        "perigee.transport.delivery.term.length", TERM_LENGTH,
        "perigee.client.send.term.length", TERM_LENGTH);

    private record Bounds(long lowest, long highest)
    {
    }

    private FormerSettings()
    {
    }

    /** All old names that are accepted. */
    public static List<String> names()
    {
        return Stream.concat(MAPPED.stream().map(Setting::name), IGNORED.stream()).toList();
    }

    /** The setting of an old name that still has its effect; null if there is none. */
    public static Setting<?> find(final String name)
    {
        return MAPPED.stream().filter((setting) -> setting.name().equals(name)).findFirst().orElse(null);
    }

    /** The warning for an old name that has no effect; null for other names. */
    public static String warningIfIgnored(final String name)
    {
        return IGNORED.contains(name) ? warning(name) : null;
    }

    /** Log once that a program has set something of version 0.1 that has no effect. */
    public static void warnIgnored(final String name)
    {
        SettingWarnings.log(warning(name));
    }

    /** Set a number as if it was read from a text, so that one that only version 0.1 allowed becomes the nearest. */
    public static <C extends Settings<C>, N extends Number> C setNearest(
        final C context, final Setting<N> setting, final N value)
    {
        return context.set(
            setting, wasValid(setting.name(), value.longValue()) ? setting.parse(setting.format(value)) : value);
    }

    static void warnOfIgnoredProperties()
    {
        for (final String name : IGNORED)
        {
            if (null != System.getProperty(name))
            {
                warnIgnored(name);
            }
        }
    }

    /** Whether an empty text stood for the default of a setting that is no text. */
    static boolean wasOptional(final String name)
    {
        return EMPTY_FOR_DEFAULT.contains(name);
    }

    /** Whether version 0.1 accepted a value that is outside the present bounds. */
    static boolean wasValid(final String name, final long value)
    {
        final Bounds bounds = WIDER_BOUNDS.get(name);
        return null != bounds && value >= bounds.lowest && value <= bounds.highest;
    }

    private static String warning(final String name)
    {
        return name + " is a setting of version 0.1 and is ignored; remove it";
    }
}
