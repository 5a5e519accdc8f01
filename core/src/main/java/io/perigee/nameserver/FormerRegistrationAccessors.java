package io.perigee.nameserver;

/**
 * The constants and accessors that {@link RegistrationContext} had in version 0.1.
 *
 * @deprecated use {@code get} and {@code set} with the settings of the context.
 */
@Deprecated(since = "0.2")
public sealed interface FormerRegistrationAccessors permits RegistrationContext
{
    String BEAT_INTERVAL_PROP_NAME = "perigee.registration.beat.interval";
    long BEAT_INTERVAL_DEFAULT_NS = 30_000_000_000L;
    String RESEND_INTERVAL_PROP_NAME = "perigee.registration.resend.interval";
    long RESEND_INTERVAL_DEFAULT_NS = 200_000_000L;

    default long beatIntervalNs()
    {
        return context().get(RegistrationContext.BEAT_INTERVAL);
    }

    default RegistrationContext beatIntervalNs(final long value)
    {
        return context().set(RegistrationContext.BEAT_INTERVAL, value);
    }

    default long resendIntervalNs()
    {
        return context().get(RegistrationContext.RESEND_INTERVAL);
    }

    default RegistrationContext resendIntervalNs(final long value)
    {
        return context().set(RegistrationContext.RESEND_INTERVAL, value);
    }

    private RegistrationContext context()
    {
        return (RegistrationContext)this;
    }
}
