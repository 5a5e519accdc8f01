package io.perigee.server.command;

import io.perigee.broker.config.BrokerContext;
import io.perigee.protocol.AckLevel;
import io.perigee.server.ConfigFile;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.terminal.ShutdownSignal;
import io.perigee.server.terminal.Terminal;
import io.perigee.server.terminal.UserErrors;
import io.perigee.server.warmup.WarmUp;

import java.nio.file.Path;

/**
 * Loads the classes that a broker uses, and ends. The launcher runs it once, to create their archive.
 */
public final class ClassArchiveRun
{
    private ClassArchiveRun()
    {
    }

    public static void main(final String[] args)
    {
        final Terminal terminal = new Terminal(System.in, System.out, System.err, new ShutdownSignal());
        PerigeeCommand.commandLine(terminal, new UserErrors(terminal)).parseArgs("broker", "--id", "1");
        ConfigFile.apply(null);
        final PerigeeServerContext member = new PerigeeServerContext().ignoreProperties()
            .set(BrokerContext.MEMBER_ID, 1)
            .set(BrokerContext.LEVEL, AckLevel.REPLICATED);
        new WarmUp(member, Path.of(System.getProperty("java.io.tmpdir")), () -> false).runOnce();
        System.exit(0);
    }
}
