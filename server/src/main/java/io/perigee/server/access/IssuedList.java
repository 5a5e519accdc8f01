package io.perigee.server.access;

import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Principal;
import io.perigee.server.input.TextFile;
import io.perigee.server.terminal.UnicodeInput;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The certificates that an authority has issued, one in each line of a text file.
 */
public final class IssuedList
{
    private static final Pattern LINE = Pattern.compile("(?m)^([0-9a-f]+) +(\\S+) +issued \\S+ +expires (\\S+)");

    private final Path file;

    public IssuedList(final Path directory)
    {
        file = directory.resolve(Authority.ISSUED_FILE);
    }

    /** The certificates of a cluster; none if there is no list. Lines of another form are the operator's notes. */
    public List<Identity> read(final String cluster)
    {
        return !Files.isReadable(file) ? List.of() : LINE.matcher(TextFile.read(file).text()).results()
            .flatMap(IssuedList::parse).filter((identity) -> cluster.equals(identity.principal().cluster())).toList();
    }

    void add(final Identity identity)
    {
        final String line = "%-16s  %s  issued %s  expires %s\n".formatted(identity.serial(),
            identity.principal().uri(), Instant.now().truncatedTo(ChronoUnit.SECONDS),
            Instant.ofEpochMilli(identity.expiryMs()));
        // An editor may have saved the list in UTF-16, or without its last line end.
        try (UnicodeInput in =
            new UnicodeInput(Files.exists(file) ? Files.newInputStream(file) : InputStream.nullInputStream()))
        {
            final byte[] former = in.readAllBytes();
            final boolean isAtLineStart = 0 == former.length || '\n' == former[former.length - 1];
            Files.writeString(file, isAtLineStart ? line : "\n" + line, in.charset(),
                StandardOpenOption.CREATE, StandardOpenOption.APPEND, StandardOpenOption.SYNC);
        }
        catch (final IOException ex)
        {
            throw SecretFile.notWritten(file, ex);
        }
    }

    private static Stream<Identity> parse(final MatchResult line)
    {
        try
        {
            final long expiryMs = Instant.parse(line.group(3)).toEpochMilli();
            return Stream.ofNullable(Principal.parse(line.group(2)))
                .map((principal) -> new Identity(principal, line.group(1), expiryMs));
        }
        catch (final DateTimeParseException ex)
        {
            return Stream.empty();
        }
    }
}
