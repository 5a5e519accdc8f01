package io.perigee.client.internal.lowlatency.relay;

import io.perigee.client.PerigeeException;
import io.perigee.client.internal.lowlatency.subscribe.LogSubscriber;
import io.perigee.protocol.ErrorCode;

/**
 * The reason why a relay waits.
 *
 * @param code  of the cause.
 * @param cause as a sentence without a full stop.
 * @param fix   for the operator, as whole sentences.
 * @param reset the order that the fix names; null if it names none.
 */
public record RelayFault(ErrorCode code, String cause, String fix, Reset reset)
{
    static RelayFault atSource(final RelaySetup setup, final ErrorCode code, final String detail)
    {
        return of("source " + setup.sourceBroker(), code, detail, hint(code));
    }

    static RelayFault atTarget(final RelaySetup setup, final ErrorCode code, final String detail)
    {
        return of("target " + setup.targetBroker(), code, detail, hintAtTarget(code));
    }

    /** The hint of a code, for a relay whose target has reported it. */
    public static String hintAtTarget(final ErrorCode code)
    {
        return hint(code).replace("name it with --credentials", "name it with --to-credentials");
    }

    /**
     * Explain why the subscriber of the source has stopped.
     *
     * @param storeTimeMs of the last copied message at the source.
     */
    static RelayFault ofSubscriber(
        final RelaySetup setup, final LogSubscriber source, final PerigeeException stop, final long storeTimeMs)
    {
        final RelayFault fault = atSource(setup, stop.code(), stop.getMessage());
        final Reset afterLastCopy = Reset.toTime(storeTimeMs + 1);
        return switch (stop.code())
        {
            case BOOKMARK_EXPIRED -> fault.orReset("Keep its log for longer.", "accept the gap", Reset.EARLIEST);
            case BOOKMARK_LOST -> fault.orReset("The target may have copies of messages that the source has lost.",
                "continue with the newer messages", afterLastCopy);
            case BOOKMARK_OF_OTHER_LOG -> fault.orReset("Name the right source, or another --name for a second one.",
                "copy this log's messages that are newer than the last copy", afterLastCopy);
            case TOPIC_DELETED -> fault.orReset("Create the topic if it is missing.",
                "copy the new topic, without the messages of the old one that are not copied yet", Reset.CURRENT);
            case LOG_DAMAGED -> null != source.afterDamage() ?
                fault.orReset("Restore the named file.", "skip only the damage", Reset.to(source.afterDamage())) :
                fault.orReset("Restore the named file, or find a bookmark after the damage as in " +
                "docs/log-order.md#after-damage.", "skip all stored messages instead", Reset.LATEST);
            default -> fault;
        };
    }

    RelayFault withFix(final String otherFix)
    {
        return new RelayFault(code, cause, otherFix, null);
    }

    /** @param purpose completes "To ...". */
    RelayFault orReset(final String otherFix, final String purpose, final Reset order)
    {
        return new RelayFault(
            code, cause, otherFix + " To " + purpose + ", run this command once with --reset " + order, order);
    }

    /** One line for a log. */
    @Override
    public String toString()
    {
        return code.label() + ": " + cause + ". " + fix;
    }

    /** The usual hints for a lost session are meant for the author of a program. */
    private static String hint(final ErrorCode code)
    {
        return ErrorCode.OUTCOME_UNKNOWN == code || ErrorCode.SESSION_EXPIRED == code ||
            ErrorCode.CONNECTION_SILENT == code ?
            "Check that the broker runs. The relay connects again, and continues at its bookmark." : code.hint();
    }

    /** Null for OK. */
    private static RelayFault of(final String side, final ErrorCode code, final String detail, final String fix)
    {
        return ErrorCode.OK == code ? null :
            new RelayFault(code, side + ": " + new PerigeeException(code, detail).getMessage(), fix, null);
    }
}
