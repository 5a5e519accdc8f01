package io.perigee.client.internal.lowlatency.admin;

import io.perigee.client.internal.lowlatency.session.Call;
import io.perigee.client.internal.lowlatency.session.Result;
import io.perigee.protocol.ErrorCode;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Collects the topics, rights and commands that the setup of a client lacks, so that one error names them all. Belongs
 * to one attempt of a chain of calls, which continues past those refusals.
 */
public final class SetupNeeds
{
    private final List<String> causes = new ArrayList<>();
    private final List<String> commands = new ArrayList<>();
    private ErrorCode status = ErrorCode.OK;

    public static boolean isMissingRight(final ErrorCode code)
    {
        return ErrorCode.NOT_AUTHORIZED == code || ErrorCode.ACCESS_DENIED == code;
    }

    /** Note the explanation of a missing topic or right; the value is null then. */
    public <T> Call<T> orNote(final Call<T> call)
    {
        return call.handle((result) ->
        {
            if (!isMissingRight(result.status()) && ErrorCode.TOPIC_NOT_FOUND != result.status())
            {
                return Call.done(result);
            }
            causes.add(result.explanation());
            return skip(result);
        });
    }

    /**
     * Note the command for an operator if this client has no right to make a change; the value is null then.
     *
     * @param command the words after "perigee topics".
     */
    public <T> Call<T> orRun(final Call<T> change, final String command)
    {
        return change.handle((result) ->
        {
            if (!isMissingRight(result.status()))
            {
                return Call.done(result);
            }
            addCommand(command);
            return skip(result);
        });
    }

    /** Note a command that must follow one which {@link #orRun} has noted. */
    public void addCommand(final String command)
    {
        commands.add("'perigee topics " + command + "'");
    }

    /** End the chain with a value, or with the code of the first refusal and all that was noted. */
    public <T> Call<T> end(final T value)
    {
        return ErrorCode.OK == status ? Call.value(value) : Call.failed(status, toString());
    }

    /** Empty if nothing was noted. */
    @Override
    public String toString()
    {
        final List<String> parts = new ArrayList<>(causes);
        if (!commands.isEmpty())
        {
            parts.add("this client cannot change topics at its broker; run " + commands.get(0) + " there once" +
                commands.stream().skip(1).map((command) -> ", then " + command).collect(Collectors.joining()));
        }
        return String.join("; ", parts);
    }

    private <T> Call<T> skip(final Result<T> refusal)
    {
        status = ErrorCode.OK == status ? refusal.status() : status;
        return Call.value(null);
    }
}
