package io.perigee.server;

import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

import static io.perigee.broker.config.BrokerContext.MAX_SESSIONS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class FileBudgetTest
{
    private final PerigeeServerContext context = new PerigeeServerContext();
    private final List<String> warnings = new ArrayList<>();

    @Test
    void shouldRefuseOneFileTooFew()
    {
        final CommandException ex = assertThrows(CommandException.class, () -> apply(FileBudget.MIN_LIMIT - 1));
        assertEquals(ErrorCode.TOO_FEW_OPEN_FILES, ex.code());
        assertTrue(ex.getMessage().contains("may open 191 files, but a broker needs 192"), ex.getMessage());

        apply(FileBudget.MIN_LIMIT);
        assertTrue(context.get(MAX_SESSIONS) > 0);
    }

    @Test
    void shouldLowerDefaultOfSessions()
    {
        apply(1024);
        assertEquals(132, context.get(MAX_SESSIONS));
        assertEquals(List.of("1024 open files are enough for 132 clients, so perigee.broker.max.sessions is lowered " +
            "from 2000: raise ulimit -n to 8880"), warnings);
    }

    @Test
    void shouldKeepSessionsThatWereChosen()
    {
        context.set(MAX_SESSIONS, 400);
        apply(1024);
        assertEquals(400, context.get(MAX_SESSIONS));
        assertTrue(warnings.get(0).contains("more can end the broker"), warnings.toString());
    }

    @Test
    void shouldChangeNothingWithTheLimitThatItRecommends()
    {
        apply(FileBudget.limitFor(2000));
        apply(Long.MAX_VALUE);
        assertEquals(2000, context.get(MAX_SESSIONS));
        assertEquals(List.of(), warnings);
    }

    private void apply(final long limit)
    {
        new FileBudget(limit).apply(context, warnings::add);
    }
}
