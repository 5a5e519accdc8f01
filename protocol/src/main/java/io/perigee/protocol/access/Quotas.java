package io.perigee.protocol.access;

/**
 * The limits of one user at each broker. Each is a number, {@link #UNSET} or {@link #UNLIMITED}.
 *
 * @param sessions       to send, and as many to receive.
 * @param bytesPerSecond to the broker, and as many from it.
 * @param waiting        retries and delayed messages that are not due yet.
 */
public record Quotas(long sessions, long bytesPerSecond, long waiting)
{
    /** The default of the policy applies, or else that of the broker. */
    public static final long UNSET = -1;
    public static final long UNLIMITED = Long.MAX_VALUE;
    /** A lower rate would delay keep-alives beyond the timeout of a session. */
    public static final long MIN_BYTES_PER_SECOND = 16 * 1024;
    public static final Quotas NONE = new Quotas(UNSET, UNSET, UNSET);

    /** @throws IllegalArgumentException if a value is too low. */
    public Quotas
    {
        check("sessions", sessions, 1);
        check("bytes a second", bytesPerSecond, MIN_BYTES_PER_SECOND);
        check("waiting messages", waiting, 0);
    }

    /** These quotas, with defaults in the place of unset values. */
    public Quotas or(final Quotas defaults)
    {
        return new Quotas(
            UNSET == sessions ? defaults.sessions : sessions,
            UNSET == bytesPerSecond ? defaults.bytesPerSecond : bytesPerSecond,
            UNSET == waiting ? defaults.waiting : waiting);
    }

    private static void check(final String name, final long value, final long min)
    {
        if (UNSET != value && value < min)
        {
            throw new IllegalArgumentException("the quota of " + name + " is " + value + "; raise it to " + min +
                " or more");
        }
    }
}
