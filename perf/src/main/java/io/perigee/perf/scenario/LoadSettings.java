package io.perigee.perf.scenario;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Properties;

/**
 * The settings of one run, by their {@link LoadKey}. The command writes them to a properties file for the load process.
 * Each read parses a text, so a measuring loop keeps the values that it needs in fields.
 */
public final class LoadSettings
{
    /** A message contains its intended send time and its number. */
    public static final int MIN_SIZE_BYTES = 16;

    /** As fast as the window allows. */
    public static final long MAX_RATE = 0;

    private final Properties properties = new Properties();

    public static LoadSettings read(final Path file)
    {
        final LoadSettings settings = new LoadSettings();
        try (Reader reader = Files.newBufferedReader(file))
        {
            settings.properties.load(reader);
        }
        catch (final IOException exception)
        {
            throw new UncheckedIOException("cannot read the settings of this run", exception);
        }
        return settings;
    }

    public void write(final Path file)
    {
        try (Writer writer = Files.newBufferedWriter(file))
        {
            properties.store(writer, null);
        }
        catch (final IOException exception)
        {
            throw new UncheckedIOException("cannot write the settings of a run", exception);
        }
    }

    public LoadSettings copy()
    {
        final LoadSettings settings = new LoadSettings();
        settings.properties.putAll(properties);
        return settings;
    }

    public <T> T get(final LoadKey<T> key)
    {
        return key.read(properties);
    }

    public boolean has(final LoadKey<Boolean> flag)
    {
        return get(flag);
    }

    /** Change a setting, and return these settings. */
    public <T> LoadSettings with(final LoadKey<T> key, final T value)
    {
        key.write(properties, value);
        return this;
    }

    /** The transport of the load's clients, as reports name it. */
    public String transportLabel()
    {
        if (isTcp())
        {
            return "tcp";
        }
        return has(LoadKey.ANY_CARRIER) ? "auto" : get(LoadKey.CARRIER).name().toLowerCase(Locale.ROOT);
    }

    /** Whether messages follow a schedule; otherwise they follow the window. */
    public boolean isOpenLoop()
    {
        return get(LoadKey.WORKLOAD).isTimed() && MAX_RATE != get(LoadKey.RATE);
    }

    /** Whether the load consists of turns: beside another side, or alone to find the end of its warm-up. */
    public boolean isInTurns()
    {
        return has(LoadKey.TURNS) || has(LoadKey.AUTO_WARMUP);
    }

    /** Subscriptions of all hosts; 0 if latency ends at the acknowledgement. */
    public int subscriptions()
    {
        return get(LoadKey.WORKLOAD).isReceiving() ? get(LoadKey.SUBSCRIBERS) : 0;
    }

    /** Consumers of all topics and subscriptions. */
    public long consumers()
    {
        return (long)subscriptions() * get(LoadKey.TOPICS) * get(LoadKey.CONSUMERS);
    }

    /** Whether the run has load processes on other machines. */
    public boolean hasSeveralHosts()
    {
        return get(LoadKey.PUBLISHER_HOSTS) + get(LoadKey.SUBSCRIBER_HOSTS) > 1;
    }

    /** Whether there are several simulated hosts, but the client has only one set of sockets for their consumers. */
    public boolean mergesHosts()
    {
        return get(LoadKey.SIMULATED_HOSTS) > 1 && (has(LoadKey.CLASSIC) || Peer.ARCHIVE == get(LoadKey.PEER) ||
            isTcp() && Peer.KAFKA != get(LoadKey.PEER));
    }

    /** Whether the load uses Apache's client. */
    public boolean isRocketMq()
    {
        return !get(LoadKey.ROCKETMQ_LIB).isEmpty();
    }

    /** Whether the hosts are network namespaces, with a delay, a loss or a slow link between them. */
    public boolean isImpaired()
    {
        return get(LoadKey.ROUND_TRIP_NS) > 0 || get(LoadKey.LOSS_PERCENT) > 0 || get(LoadKey.LINK_RATE) > 0;
    }

    /** Whether the load's clients use TCP. */
    public boolean isTcp()
    {
        return isRocketMq() || Peer.KAFKA == get(LoadKey.PEER) || Peer.NATS == get(LoadKey.PEER);
    }

    /** Whether messages pass a socket, on their way from a client or to a replica. */
    public boolean usesSockets()
    {
        return isTcp() || Carrier.UDP == get(LoadKey.CARRIER) || has(LoadKey.MIRRORED) ||
            get(LoadKey.REPLICAS) + get(LoadKey.SLAVES) > 0 || Disturbance.COPY == get(LoadKey.DURING);
    }

    /** Whether Ethernet's MTU is asked for, and has an effect. */
    public boolean isOnEthernet()
    {
        return has(LoadKey.ETHERNET) && usesSockets();
    }

    /** The settings in a report. */
    public ObjectNode toJson()
    {
        return LoadDescription.toJson(this);
    }
}
