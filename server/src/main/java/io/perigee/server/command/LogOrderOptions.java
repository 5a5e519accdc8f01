package io.perigee.server.command;

import io.perigee.client.Bookmark;
import io.perigee.client.Subscription;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** Arguments of the verbs that can read several topics in the order of the log. */
final class LogOrderOptions
{
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(names = "--from-bookmark", paramLabel = "B", description = "Read in log order, and continue at a bookmark.")
    private String start;

    @Option(names = "--until-bookmark", paramLabel = "B", description = "Read in log order, and end at a bookmark.")
    private String end;

    @Option(names = "--broker", paramLabel = "NAME", description = "Broker to read in log order, if there are several.")
    private String broker = "";

    private boolean isChosen;
    private boolean needsOneBroker;

    /**
     * Throws if other options contradict log order, or need it.
     *
     * @param isWanted      whether the verb or another option asks for log order.
     * @param mergesBrokers whether the verb reads the logs of several brokers.
     */
    void check(final ReadOptions read, final boolean isWanted, final boolean mergesBrokers)
    {
        final boolean hasBookmark = null != start || null != end;
        isChosen = isWanted || hasBookmark;
        needsOneBroker = hasBookmark || isChosen && !mergesBrokers;
        refuseIf(!isChosen && !broker.isEmpty(), "--broker needs --log-order");
        refuseIf(!isChosen && read.topics().size() > 1, "a list of topics needs --log-order");
        refuseIf(read.topics().stream().distinct().count() < read.topics().size(), "the list names a topic twice");
        refuseIf(null != start && isMatched("--from"), "--from-bookmark does not go with --from");
        refuseIf(null != end && isMatched("--until"), "--until-bookmark does not go with --until");
        refuseIf(isChosen && isMatched("--group"),
            "--group goes with neither --log-order nor --speed: use --from-bookmark");
        refuseIf(isChosen && isMatched("--watch-stdin"), "--log-order does not go with --watch-stdin: use --key");
    }

    boolean isChosen()
    {
        return isChosen;
    }

    boolean needsOneBroker()
    {
        return needsOneBroker;
    }

    boolean hasEnd()
    {
        return null != end;
    }

    /** Empty unless it is named. */
    String broker()
    {
        return broker;
    }

    /** A subscriber that must have the only broker names none, so that it reports a further one. */
    Subscription apply(final Subscription subscription, final String found)
    {
        subscription.broker(needsOneBroker ? broker : found);
        if (null != end)
        {
            subscription.until(Bookmark.parse(end));
        }

        return isChosen ? subscription.from(null == start ? null : Bookmark.parse(start)) : subscription;
    }

    private boolean isMatched(final String option)
    {
        return spec.commandLine().getParseResult().hasMatchedOption(option);
    }

    private void refuseIf(final boolean isRefused, final String text)
    {
        if (isRefused)
        {
            throw new ParameterException(spec.commandLine(), text);
        }
    }

    /** Parses a factor; max is infinite. */
    static final class SpeedConverter implements ITypeConverter<Double>
    {
        @Override
        public Double convert(final String text)
        {
            final double factor = "max".equals(text) ? Double.POSITIVE_INFINITY :
                text.matches("\\d{1,9}(\\.\\d{1,9})?x?") ? Double.parseDouble(text.replace("x", "")) : 0;
            if (0 == factor)
            {
                throw new TypeConversionException("'" + text + "' is not a speed like 1x, 10x, 0.5x or max");
            }

            return factor;
        }
    }
}
