package io.perigee.perf;

import io.perigee.testkit.process.ChildProcess;
import io.perigee.testkit.process.RunException;
import io.perigee.testkit.process.Shutdown;
import org.agrona.CloseHelper;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * Server processes that are of use only when all have printed {@code ready}.
 *
 * @param members in the order of their numbers.
 */
record ServerGroup(List<ChildProcess> members) implements AutoCloseable
{
    /**
     * Start all members. If one does not become ready, end them all and start them again.
     *
     * @param starter   starts the member with a number, from 0 on, without the data of an earlier start.
     * @param onRestart receives the reason for each further start.
     * @throws RunException if the last start fails too.
     */
    static ServerGroup start(
        final int count, final IntFunction<ChildProcess> starter, final int maxStarts, final Consumer<String> onRestart)
    {
        for (int start = 1; ; start++)
        {
            final ServerGroup group = new ServerGroup(new ArrayList<>());
            try
            {
                for (int id = 0; id < count; id++)
                {
                    group.members.add(starter.apply(id));
                }
                group.members.forEach((member) -> member.awaitLine("ready", Rig.READY_TIMEOUT));
                return group;
            }
            catch (final RuntimeException exception)
            {
                group.close();
                if (start == maxStarts || !(exception instanceof RunException) || Shutdown.isRequested())
                {
                    throw exception;
                }
                onRestart.accept(exception.getMessage());
            }
        }
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(members);
    }
}
