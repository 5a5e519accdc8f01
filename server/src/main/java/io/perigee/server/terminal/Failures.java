package io.perigee.server.terminal;

import io.perigee.broker.config.FailureCode;
import io.perigee.client.PerigeeException;
import io.perigee.client.internal.shared.AccessRefusals;
import io.perigee.journal.storage.JournalException;
import io.perigee.platform.thread.PlacementException;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.TransportException;

import java.io.UncheckedIOException;
import java.net.BindException;

import static io.perigee.transport.aeron.AeronServerContext.SHARED_STREAM;

/**
 * Translates any exception into one sentence for the user.
 */
public final class Failures
{
    private static final String AERON_DETAIL = ": ERROR - ";
    private static final String ADDRESS_IN_USE = "Address already in use";

    private Failures()
    {
    }

    /** Adds code and hint to any exception. */
    public static CommandException translate(final Throwable failure)
    {
        if (failure instanceof CommandException)
        {
            return (CommandException)failure;
        }

        if (failure instanceof PerigeeException refusal)
        {
            return ErrorCode.BROKER_AWAY != refusal.code() ? of(refusal.code(), failure) :
                new CommandException(refusal.code(), sentence(failure.getMessage()), refusal.hint(), failure);
        }

        if (failure instanceof PlacementException)
        {
            return of(ErrorCode.CONFIGURATION_INVALID, failure);
        }

        if (failure instanceof TransportException ex)
        {
            final boolean isStreamPort =
                ErrorCode.ADDRESS_IN_USE == ex.code() && ex.getMessage().contains(SHARED_STREAM + "=");
            return !isStreamPort ? of(ex.code(), ex) : new CommandException(ex.code(), sentence(ex.getMessage()),
                "Stop what uses it, or choose another port in " + SHARED_STREAM + ".", ex);
        }

        if (failure instanceof JournalException)
        {
            // The hint of a full disk is for clients of a broker that keeps running.
            final ErrorCode code = FailureCode.of(failure);
            return ErrorCode.STORAGE_FULL != code ? of(code, failure) : new CommandException(
                code, sentence(failure.getMessage()), "Free some space, and run the command again.", failure);
        }

        if (failure instanceof IllegalArgumentException && null != failure.getMessage())
        {
            return of(ErrorCode.CONFIGURATION_INVALID, failure);
        }

        if (failure instanceof UncheckedIOException && failure.getCause() instanceof BindException)
        {
            return of(ErrorCode.ADDRESS_IN_USE, failure);
        }

        if (failure instanceof OutOfMemoryError)
        {
            return new CommandException(ErrorCode.INTERNAL, "out of memory: " + failure.getMessage(),
                "Give the JVM more: PERIGEE_JVM_OPTS=-Xmx2g", failure);
        }

        return new CommandException(ErrorCode.INTERNAL,
            ErrorCode.INTERNAL.sentence() + ": " + firstLine(failure.toString()), failure);
    }

    /** Whether access control has refused a client, or a client a server. */
    public static boolean isRefusal(final ErrorCode code)
    {
        return AccessRefusals.contains(code);
    }

    /** Removes the details of Aeron's messages; the log has them. */
    private static String sentence(final String message)
    {
        final String line = firstLine(message);
        final int end = line.indexOf(AERON_DETAIL);
        return end <= 0 ? line : line.substring(0, end) + detail(line);
    }

    private static String detail(final String line)
    {
        return line.contains(ADDRESS_IN_USE) ? ": " + ADDRESS_IN_USE : "";
    }

    public static String firstLine(final String text)
    {
        final int end = text.indexOf('\n');
        return end < 0 ? text : text.substring(0, end);
    }

    private static CommandException of(final ErrorCode code, final Throwable failure)
    {
        final String message = null == failure.getMessage() ? code.sentence() : sentence(failure.getMessage());
        return new CommandException(code, message, failure);
    }
}
