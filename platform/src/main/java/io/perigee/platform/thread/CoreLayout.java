package io.perigee.platform.thread;

/**
 * Divides cores between hot threads, which carry messages, and all other threads. A broker and its clients agree on
 * the layout without talking to each other, because they derive it from the same choice.
 *
 * @param hot    cores that only hot threads use: the broker takes them from the highest down.
 * @param others cores of all other threads.
 */
public record CoreLayout(Cores hot, Cores others)
{
    public static final String OFF = "off";
    public static final String AUTO = "auto";
    public static final String CHOICES = "off, auto, or a list of cores such as 3 or 2,4-5";

    /** Hot threads of a broker with dedicated threading. */
    public static final int MAX_BROKER_THREADS = 5;

    /** One for the broker, and three for the polling threads of clients. */
    private static final int MAX_AUTO_CORES = 4;

    public static boolean isChoice(final String choice)
    {
        return isOff(choice) || isAuto(choice) || null != Cores.tryParse(choice);
    }

    public static boolean isOff(final String choice)
    {
        return null != choice && OFF.equalsIgnoreCase(choice.strip());
    }

    public static boolean isAuto(final String choice)
    {
        return AUTO.equalsIgnoreCase(choice.strip());
    }

    /**
     * @param choice  {@code auto} or a list, which may name isolated cores that are not among the allowed ones.
     * @param allowed cores that the process was started on.
     * @throws PlacementException if the choice is not valid, or leaves no core for the other threads.
     */
    public static CoreLayout of(final String choice, final Cores allowed)
    {
        if (null == choice)
        {
            throw new PlacementException("the cores are null, but must be " + CHOICES);
        }

        final int count = allowed.count();
        final Cores hot = isAuto(choice) ?
            allowed.slice(count - Math.max(1, Math.min(count / 2, MAX_AUTO_CORES)), count) : Cores.tryParse(choice);
        if (null == hot)
        {
            throw new PlacementException("the cores are '" + choice + "', but must be " + CHOICES);
        }

        return new CoreLayout(hot, remainder(allowed, hot));
    }

    /** The core of one of the broker's hot threads, which are numbered from 0. */
    public Cores brokerCores(final int threadIndex)
    {
        final int rank = hot.count() - 1 - threadIndex % hot.count();
        return hot.slice(rank, rank + 1);
    }

    /**
     * The polling threads of all clients are spread over these. A client has no information on the broker's threading,
     * so it leaves room for dedicated threads wherever they fit. A single hot core is shared with the broker.
     */
    public Cores clientCores()
    {
        final int reserved = hot.count() > MAX_BROKER_THREADS ? MAX_BROKER_THREADS : 1;
        return hot.slice(0, Math.max(1, hot.count() - reserved));
    }

    private static Cores remainder(final Cores allowed, final Cores hot)
    {
        final Cores others = allowed.without(hot);
        if (0 == others.count())
        {
            throw new PlacementException(
                "no core is left for the other threads of this process, which has " + allowed.text() + "; " +
                (1 == allowed.count() ? "give it two, or do not place threads" : "name fewer cores, or use auto"));
        }

        return others;
    }
}
