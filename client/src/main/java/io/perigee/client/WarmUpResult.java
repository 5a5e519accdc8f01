package io.perigee.client;

import java.time.Duration;

/**
 * The outcome of {@link PerigeeClient#warmUp()}.
 *
 * @param messageCount the scratch messages that brokers have stored.
 * @param duration     of the call.
 * @param skipped      a sentence that says why the warm-up has ended early; empty if it has not.
 */
public record WarmUpResult(long messageCount, Duration duration, String skipped)
{
    /** Whether nothing was skipped. */
    public boolean isComplete()
    {
        return skipped.isEmpty();
    }
}
