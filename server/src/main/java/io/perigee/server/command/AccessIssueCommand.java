package io.perigee.server.command;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Principal;
import io.perigee.server.access.Authority;
import io.perigee.server.access.SecretFile;
import io.perigee.server.input.TextFile;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.OutputOptions;
import io.perigee.server.terminal.Terminal;
import io.perigee.transport.tls.Pem;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * {@code perigee access issue}: creates a credentials file.
 */
@Command(name = "issue", description = "Create credentials: a key, its certificate and the trusted authorities.")
final class AccessIssueCommand implements Callable<Integer>
{
    private final Terminal terminal;

    @Mixin
    private OutputOptions output;

    @Parameters(index = "0", paramLabel = "KIND", description = "${COMPLETION-CANDIDATES}.")
    private Principal.Kind kind;

    @Parameters(index = "1", paramLabel = "NAME", description = "Name of the owner. Replicas use their broker's.")
    private String name;

    @Option(names = "--dir", paramLabel = "DIR", description = "Directory of the authority. Default: the current one.")
    private Path directory = Path.of("");

    @Option(
        names = "--out", paramLabel = "FILE",
        description = "File to create, or to replace in one step. Default: standard output.")
    private Path file;

    @Option(
        names = "--days", paramLabel = "N",
        description = "Validity, up to " + Authority.MAX_DAYS + ". Default: ${DEFAULT-VALUE}.")
    private int days = Authority.DEFAULT_DAYS;

    @Option(
        names = "--host", paramLabel = "HOST", split = ",",
        description = "Name or address, other than localhost, under which the owner serves HTTPS; repeatable.")
    private List<String> hosts = List.of();

    @Option(
        names = "--trust", paramLabel = "FILE",
        description = "Also trust the authority of this certificate, during a change of authorities; repeatable.")
    private List<Path> trusted = List.of();

    AccessIssueCommand(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    @Override
    public Integer call()
    {
        if (null != file)
        {
            checkReplaceable();
        }
        else if (null != terminal.outFile())
        {
            SecretFile.protect(terminal.outFile());
        }
        final Authority.Issued issued = Authority.open(directory).issue(kind, name, days, hosts,
            trusted.stream().map(Authority::readAuthorities).flatMap(List::stream).toList());
        if (null != file)
        {
            SecretFile.write(file, issued.text());
        }
        print(issued.identity(), null == file ? issued.text() : "");
        return ExitCode.OK;
    }

    /** A slip of the shell's completion must not destroy the authority's key, a policy, or another owner's key. */
    private void checkReplaceable()
    {
        final String text = Files.isRegularFile(file) ? TextFile.read(file).text() : "";
        if (!text.isBlank() && !(text.contains("PRIVATE KEY-----") && text.contains("CERTIFICATE-----")))
        {
            throw new CommandException(ErrorCode.COMMAND_INVALID,
                file + " exists, and is no credentials file", "Name another file with --out.");
        }
        final Principal owner = new Pem(text.getBytes(StandardCharsets.UTF_8)).claimedOwner();
        if (null != owner && (kind != owner.kind() || !name.equals(owner.name())))
        {
            throw new CommandException(ErrorCode.COMMAND_INVALID, file + " exists, and belongs to " + owner,
                "Name another file with --out, or delete this one first.");
        }
    }

    private void print(final Identity identity, final String credentials)
    {
        if (output.isJson())
        {
            terminal.out().println(new JsonText().beginObject().field("principal", identity.principal().uri())
                .field("serial", identity.serial()).field("expiryMs", identity.expiryMs())
                .field("file", file).field("credentials", null == file ? credentials : null).endObject());
        }
        else
        {
            terminal.out().print(credentials);
            (null == file ? terminal.err() : terminal.out()).println("issued " + identity.principal() + ", serial " +
                identity.serial() + ", expires " + Instant.ofEpochMilli(identity.expiryMs()));
        }
    }
}
