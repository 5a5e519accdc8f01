package io.perigee.server;

import io.perigee.protocol.access.Policy;
import io.perigee.server.terminal.CommandException;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

import static io.perigee.server.PerigeeServerContext.REVOKED;

/**
 * The serial numbers of {@link PerigeeServerContext#REVOKED}, which follow the settings file. They only grow, so that a
 * half-written file readmits no certificate. One thread refreshes them; any thread reads them.
 */
final class RevokedSerials
{
    private final Set<String> serials = ConcurrentHashMap.newKeySet();
    private final Path file;
    private final Consumer<String> notices;
    private final Consumer<String> warnings;
    private List<Long> timeAndLength;

    /** @throws IllegalArgumentException if a serial number is not valid. */
    RevokedSerials(final PerigeeServerContext context, final Consumer<String> notices, final Consumer<String> warnings)
    {
        this.file = context.configFile();
        this.notices = notices;
        this.warnings = warnings;
        serials.addAll(parse(context.get(REVOKED)));
    }

    boolean contains(final String serial)
    {
        return serials.contains(serial);
    }

    void refresh()
    {
        if (null == file || !Files.isRegularFile(file))
        {
            return;
        }
        final List<Long> former = timeAndLength;
        timeAndLength = List.of(file.toFile().lastModified(), file.toFile().length());
        try
        {
            if (!timeAndLength.equals(former) &&
                serials.addAll(parse(ConfigFile.read(file, (warning) -> {}).getOrDefault(REVOKED.name(), ""))))
            {
                notices.accept("revoked certificates: " + serials.size() + ", after a change of " + file);
            }
        }
        catch (final CommandException | IllegalArgumentException ex)
        {
            warnings.accept("the revoked certificates stay as they are: " + ex.getMessage());
        }
    }

    private static List<String> parse(final String list)
    {
        return Stream.of(REVOKED.parse(list).split(",")).map(String::strip).filter((serial) -> !serial.isEmpty())
            .map(Policy::serial).toList();
    }
}
