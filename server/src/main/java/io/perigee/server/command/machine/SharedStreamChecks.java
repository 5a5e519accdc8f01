package io.perigee.server.command.machine;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Admin;
import io.perigee.client.TopicInfo;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.terminal.SimilarNames;
import io.perigee.server.terminal.Terminal;
import io.perigee.settings.SettingValue;
import io.perigee.settings.ShellWord;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.AeronServerContext;
import io.perigee.transport.aeron.SharedStreamChannel;
import io.perigee.transport.aeron.SharedStreamCheck;
import io.perigee.transport.aeron.driver.EmbeddedDriver;

import java.io.IOException;
import java.net.BindException;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static io.perigee.broker.config.BrokerContext.SHARED_TOPICS;
import static io.perigee.transport.aeron.AeronServerContext.SHARED_STREAM;
import static io.perigee.transport.aeron.AeronServerContext.SHARED_STREAM_TTL;
import static io.perigee.transport.aeron.SharedStreamChannel.SOCKET_BUFFER_LENGTH;

/**
 * Checks whether a broker on this host can send its shared stream, and whether those of running brokers arrive here.
 */
public final class SharedStreamChecks
{
    private static final String CHECK = "shared stream";
    /** Ends a value that the broker has shortened for its list of settings. */
    private static final String CUT_MARK = "...";
    /** A full datagram with the headers of IP and UDP. */
    private static final int MIN_MTU = 1436;
    /** From this length on, a socket holds as much as the log buffer behind it. */
    private static final int GOOD_BUFFER_LENGTH = SOCKET_BUFFER_LENGTH / 2;

    private SharedStreamChecks()
    {
    }

    /** Empty unless the settings have a shared stream. */
    public static List<Finding> sender(final PerigeeServerContext context)
    {
        try
        {
            return context.get(SHARED_STREAM).isEmpty() ? List.of() :
                Stream.of(sockets(context), buffer("wmem_max", false)).filter(Objects::nonNull).toList();
        }
        catch (final IllegalArgumentException ex)
        {
            return List.of(Finding.failed(CHECK, ex));
        }
    }

    /** Empty unless the broker's settings have a shared stream. */
    static List<Finding> receiver(final String name, final BrokerAddress broker, final List<SettingValue> settings)
    {
        final Map<String, String> values =
            settings.stream().collect(Collectors.toMap(SettingValue::name, SettingValue::value));
        final String ttl = values.getOrDefault(SHARED_STREAM_TTL.name(), "");
        final SharedStreamChannel channel = ttl.matches("\\d{1,3}") ?
            SharedStreamChannel.of(values.get(SHARED_STREAM.name()), Integer.parseInt(ttl), broker) : null;
        if (null == channel)
        {
            return List.of();
        }

        final String failure = SharedStreamCheck.listen(new AeronClientContext(), broker, channel);
        final Finding arrival = null == failure ?
            Finding.ok(CHECK, name + ": datagrams of " + channel.name() + " arrive") :
            Finding.warning(CHECK, name + ": " + failure,
                "correct that; until then each subscriber of this host takes a stream of its own");
        return Stream.of(arrival, buffer("rmem_max", true)).filter(Objects::nonNull).toList();
    }

    /** A broker accepts a shared topic that does not exist yet, so a mistyped name is only a warning. */
    static List<Finding> topics(final String name, final List<SettingValue> settings, final Admin admin)
    {
        final String list = settings.stream().filter((setting) -> SHARED_TOPICS.name().equals(setting.name()))
            .map(SettingValue::value).findAny().orElse("");
        if (list.isEmpty())
        {
            return List.of();
        }

        final List<Finding> findings = new ArrayList<>();
        final List<String> entries = new ArrayList<>(List.of(list.split(" *, *")));
        if (list.endsWith(CUT_MARK))
        {
            entries.removeLast();
            findings.add(Finding.ok(CHECK,
                name + ": only the first " + entries.size() + " names of " + SHARED_TOPICS + " can be checked"));
        }

        final List<String> existing = admin.listTopics().stream().map(TopicInfo::name).toList();
        entries.stream().map(BrokerContext::sharedTopicName).distinct().filter((topic) -> !existing.contains(topic))
            .forEach((topic) -> findings.add(missing(name, topic, SimilarNames.closest(topic, existing))));
        return findings;
    }

    private static Finding missing(final String name, final String topic, final String similar)
    {
        return Finding.warning(CHECK,
            name + ": topic '" + topic + "' does not exist" +
            (null == similar ? "" : ".  Did you mean '" + similar + "'?"),
            "correct " + SHARED_TOPICS + ", or run:  " + Terminal.COMMAND + " topics create " + ShellWord.of(topic));
    }

    /** Null if the buffer is long enough. */
    private static Finding buffer(final String limit, final boolean isReceive)
    {
        final int grantedLength = EmbeddedDriver.grantedBufferLength(SOCKET_BUFFER_LENGTH, isReceive);
        return grantedLength >= GOOD_BUFFER_LENGTH ? null : Finding.warning(CHECK,
            "its socket gets a buffer of only " + grantedLength / 1024 + " KiB, which a burst can fill",
            "sysctl -w net.core." + limit + "=" + SOCKET_BUFFER_LENGTH);
    }

    private static Finding sockets(final PerigeeServerContext context)
    {
        final String name = context.get(SHARED_STREAM);
        try
        {
            final NetworkInterface device = SharedStreamCheck.openSockets(new AeronServerContext().setAll(context)
                .set(AeronServerContext.REQUEST_PORT, context.get(PerigeeServerContext.BROKER_PORT)));
            if (null != device && device.getMTU() < MIN_MTU)
            {
                return Finding.warning(CHECK, name + " needs IP fragments, because the MTU of " + device.getName() +
                    " is " + device.getMTU(), "raise it to at least " + MIN_MTU);
            }
            return Finding.ok(CHECK, name + " can be sent" + (null == device ? "" : " through " + device.getName()));
        }
        catch (final BindException ex)
        {
            return Finding.warning(CHECK, "the port of " + name + " cannot be bound: " + ex.getMessage(),
                "unless this broker is running, stop what uses the port, or choose another one");
        }
        catch (final IOException ex)
        {
            return Finding.failed(CHECK, name + " has no route: " + ex.getMessage(),
                "bring up the interface of " + AeronServerContext.BIND_HOST + ", or use MDC");
        }
    }
}
