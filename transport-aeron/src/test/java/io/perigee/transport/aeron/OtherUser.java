package io.perigee.transport.aeron;

import io.perigee.process.Shell;

import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Another user of this host without any rights. Only root can act for one.
 */
final class OtherUser
{
    static final List<String> PREFIX =
        List.of("setpriv", "--reuid", "65534", "--regid", "65534", "--clear-groups");

    private OtherUser()
    {
    }

    /** Run commands of the shell, which must succeed. */
    static void run(final String script)
    {
        final List<String> command = new ArrayList<>(PREFIX);
        command.addAll(List.of("sh", "-e", "-c", script));
        Shell.run(command);
    }

    static void assume()
    {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root can act for another user");
    }
}
