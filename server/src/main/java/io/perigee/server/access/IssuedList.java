package io.perigee.server.access;

import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Principal;
import io.perigee.server.input.TextFile;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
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
        try
        {
            // An editor may have saved the list in UTF-16, or without its last line end.
            final byte[] former = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
            final Charset charset = Stream.of(StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)
                .filter((other) -> new String(former, other).startsWith("\ufeff"))
                .findFirst().orElse(StandardCharsets.UTF_8);
            final boolean isAtLineStart = 0 == former.length || new String(former, charset).endsWith("\n");
            Files.writeString(file, isAtLineStart ? line : "\n" + line, charset,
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
