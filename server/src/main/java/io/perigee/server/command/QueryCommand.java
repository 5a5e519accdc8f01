package io.perigee.server.command;

import io.perigee.client.Admin;
import io.perigee.client.FoundMessages;
import io.perigee.client.MessageLocation;
import io.perigee.client.StoredMessage;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.command.admin.MessageSearch;
import io.perigee.server.command.print.QueryResultTable;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.PlaceParser;
import io.perigee.server.terminal.Table;
import io.perigee.server.terminal.Terminal;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;

/**
 * {@code perigee query}: searches for stored messages.
 */
@Command(
    name = "query",
    description = "Search for messages by key or id, or for the offsets of a time.",
    footer = {"", "Exits with 0 if something was found, with 1 if not, with 3 if a broker did not answer."})
final class QueryCommand implements Callable<Integer>
{
    private static final int COUNT_DEFAULT = 32;

    private final Terminal terminal;

    @Spec
    private CommandSpec spec;

    @Mixin
    private ClientOptions client;

    @Option(
        names = "--topic", paramLabel = "T",
        description = "Topic to search. Not needed for an id that contains the place of the message.")
    private String topic;

    @ArgGroup(multiplicity = "1")
    private What what;

    @Option(
        names = "--queue", paramLabel = "N",
        description = "With --time: only this queue; repeatable. Default: all.")
    private List<Integer> queueIds = List.of();

    @Option(
        names = "--count", paramLabel = "N",
        description = "With --key: most messages to print, 1 to 64. Default: 32.")
    private Integer count;

    @Option(
        names = "--begin", paramLabel = "TIME",
        description = "With --key: messages that were stored at this time or later.")
    private Instant begin;

    @Option(
        names = "--end", paramLabel = "TIME",
        description = "With --key: messages that were stored at this time or earlier.")
    private Instant end;

    QueryCommand(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    @Override
    public Integer call()
    {
        checkOptions();

        return client.request(terminal, null == topic ? "" : topic, (brokers) -> null != what.time ? offsets(brokers) :
            messages(brokers, null != what.id ? byId(brokers) : null != what.key ? byKey(brokers) : value(brokers)));
    }

    /** Rejects options that the search would ignore. */
    private void checkOptions()
    {
        if (null == topic && null == what.id)
        {
            throw new ParameterException(spec.commandLine(), "--topic is missing");
        }
        checkGoesWith("--queue", !queueIds.isEmpty(), "--time", null != what.time);
        checkGoesWith("--count", null != count, "--key", null != what.key);
        checkGoesWith("--begin", null != begin, "--key", null != what.key);
        checkGoesWith("--end", null != end, "--key", null != what.key);
        if (null != begin && null != end && begin.isAfter(end))
        {
            throw new ParameterException(spec.commandLine(), "--begin " + begin + " is after --end " + end);
        }
        if (null != count && (count < 1 || count > Admin.MAX_FOUND))
        {
            throw new ParameterException(
                spec.commandLine(), "--count is 1 to " + Admin.MAX_FOUND + ", not " + count);
        }
    }

    private void checkGoesWith(
        final String option, final boolean isGiven, final String search, final boolean isSearchGiven)
    {
        if (isGiven && !isSearchGiven)
        {
            throw new ParameterException(spec.commandLine(), option + " goes with " + search + " only");
        }
    }

    private List<StoredMessage> byKey(final BrokerAdmins brokers)
    {
        final long beginMs = null == begin ? Long.MIN_VALUE : begin.toEpochMilli();
        final long endMs = null == end ? Long.MAX_VALUE : end.toEpochMilli();
        final int limit = null == count ? COUNT_DEFAULT : count;
        final FoundMessages found = MessageSearch.byKey(brokers, topic, what.key, limit, beginMs, endMs);
        if (found.isCut())
        {
            terminal.err().println("There may be older messages: search for them with --end.");
        }
        return checkFound(brokers, found.messages(),
            "no message of topic '" + topic + "' has the key '" + what.key + "'" +
            (null == begin && null == end ? "" : " and was stored in that time"));
    }

    private List<StoredMessage> value(final BrokerAdmins brokers)
    {
        return checkFound(brokers, MessageSearch.lastValue(brokers, topic, what.valueKey),
            "the key '" + what.valueKey + "' has no value in topic '" + topic + "'");
    }

    private List<StoredMessage> byId(final BrokerAdmins brokers)
    {
        final List<StoredMessage> messages = MessageSearch.byId(brokers, topic, what.id);
        final String reason = messages.isEmpty() ? MessageSearch.missOfHostId(brokers, what.id) : null;
        if (null != reason)
        {
            brokers.checkAllAnswered(reason);
            throw new CommandException(ErrorCode.MESSAGE_NOT_FOUND, reason, "An offset id of version 0.1 or 0.2 " +
                "needs its broker at the same address. The id of a producer's client also needs the topic: --topic T");
        }
        if (messages.isEmpty() && null == topic)
        {
            brokers.checkAllAnswered("no message is stored at the place of id '" + what.id + "'");
            throw new CommandException(ErrorCode.MESSAGE_NOT_FOUND, "no message is stored at the place of id '" +
                what.id + "'", "The id of a producer's client also needs the topic: --topic T");
        }
        return checkFound(brokers, messages, "no message of topic '" + topic + "' has the id '" + what.id + "'");
    }

    private String offsets(final BrokerAdmins brokers)
    {
        final Map<String, Map<Integer, MessageLocation>> places = brokers.request(this::places);
        final Table table =
            new Table("=topic", brokers.column(), "QUEUE", "OFFSET", "=position", "STORED=storeTimestampMs");
        places.forEach((broker, ofBroker) -> ofBroker.forEach((queueId, place) ->
            table.row(topic, broker, queueId, place.queueOffset(), place.isMessage() ? place.position() : null,
                place.isMessage() ? Instant.EPOCH.plusNanos(place.storeTimestampNs()) : null)));
        return table.text(client.isJson());
    }

    /** For each queue the first message since the time. */
    private Map<Integer, MessageLocation> places(final Admin admin)
    {
        final int queueCount = admin.describeTopic(topic).queueCount();
        for (final int queueId : queueIds)
        {
            if (queueId < 0 || queueId >= queueCount)
            {
                throw TopicErrors.noSuchQueue(topic, queueId, queueCount);
            }
        }

        final Map<Integer, MessageLocation> places = new TreeMap<>();
        for (int queueId = 0; queueId < queueCount; queueId++)
        {
            if (queueIds.isEmpty() || queueIds.contains(queueId))
            {
                places.put(queueId, admin.searchOffset(topic, queueId, what.time));
            }
        }
        return places;
    }

    private String messages(final BrokerAdmins brokers, final List<StoredMessage> messages)
    {
        return client.isJson() ?
            QueryResultTable.json(messages) : QueryResultTable.text(brokers.column(), messages);
    }

    private static List<StoredMessage> checkFound(
        final BrokerAdmins brokers, final List<StoredMessage> messages, final String sentence)
    {
        if (messages.isEmpty())
        {
            brokers.checkAllAnswered(sentence);
            throw new CommandException(ErrorCode.MESSAGE_NOT_FOUND, sentence);
        }
        return messages;
    }

    /**
     * The search; exactly one of these.
     */
    static final class What
    {
        @Option(
            names = "--key", paramLabel = "K", required = true,
            description = "Messages with this key, the newest first.")
        private String key;

        @Option(
            names = "--last-value", paramLabel = "K", required = true,
            description = "The last value of this key, in a topic that keeps them.")
        private String valueKey;

        @Option(
            names = "--id", paramLabel = "ID", required = true,
            description = "The message with this id: that of the producer's client, or that of its place.")
        private String id;

        @Option(
            names = "--time", paramLabel = "TIME", required = true,
            description = "For each queue the first message that was stored at this time or later: " +
                PlaceParser.TIMES + ", or milliseconds since 1970.")
        private Instant time;
    }
}
