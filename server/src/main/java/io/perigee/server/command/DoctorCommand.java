package io.perigee.server.command;

import io.perigee.client.PerigeeClient;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.command.machine.CredentialsChecks;
import io.perigee.server.command.machine.DiskChecks;
import io.perigee.server.command.machine.Finding;
import io.perigee.server.command.machine.LogoutCheck;
import io.perigee.server.command.machine.MachineChecks;
import io.perigee.server.command.machine.NetworkChecks;
import io.perigee.server.command.machine.SharedStreamChecks;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.Table;
import io.perigee.server.terminal.Terminal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/**
 * {@code perigee doctor}: checks whether this machine fits a broker, and which servers it reaches.
 */
@Command(
    name = "doctor",
    description = "Check whether this machine is fit for a broker, and reaches all NameServers and brokers.",
    footer = {"", "Exits with 5 if a check has failed, otherwise with 0."})
final class DoctorCommand implements Callable<Integer>
{
    private final Terminal terminal;

    @Mixin
    private ClientOptions client;

    @Option(
        names = "--data", paramLabel = "DIR",
        description = "Data directory to check. Default: " + DefaultDirectories.USUAL + "/dev.")
    private Path dataDirectory;

    @Option(
        names = "--cores", paramLabel = "CORES",
        description = "Placement of threads to check, as for dev. Default: that of the settings.")
    private String cores;

    DoctorCommand(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    @Override
    public Integer call()
    {
        client.loadSettings();
        final Finding own = null == client.credentials() ? null : CredentialsChecks.file(client.credentials());
        final boolean canConnect = null == own || Finding.Result.FAILED != own.result();
        final List<Finding> findings = new ArrayList<>();
        try (PerigeeClient perigee = canConnect ? PerigeeClient.connect(client.context()) : null)
        {
            final PerigeeServerContext context = new PerigeeServerContext();
            ServerOptions.applyDirectory(context, dataDirectory, DefaultDirectories.DEV, terminal);
            ServerOptions.apply(context, PerigeeServerContext.CORES, cores);
            findings.addAll(new MachineChecks(context).run());
            findings.addAll(SharedStreamChecks.sender(context));
            findings.add(LogoutCheck.run());
            findings.addAll(new DiskChecks(context).run());
            if (!context.get(PerigeeServerContext.CREDENTIALS).isEmpty())
            {
                findings.add(CredentialsChecks.file(Path.of(context.get(PerigeeServerContext.CREDENTIALS))));
                findings.add(CredentialsChecks.library());
            }
            Stream.ofNullable(own).forEach(findings::add);
            findings.addAll(canConnect ? new NetworkChecks(perigee, client.areNameServersGiven()).run() : List.of());
        }

        print(findings);

        return findings.stream().anyMatch((finding) -> Finding.Result.FAILED == finding.result()) ?
            ExitCode.UNFIT : ExitCode.OK;
    }

    private void print(final List<Finding> findings)
    {
        final Table table = new Table("RESULT", "CHECK", "FOUND=text", "=fix");
        findings.forEach((it) -> table.row(it.result(), it.check(), it.text(), it.fix().isEmpty() ? null : it.fix()));
        if (client.isJson())
        {
            terminal.out().println(table.text(true));
            return;
        }

        final List<String> lines = table.text(false).lines().toList();
        terminal.out().println(lines.get(0));
        for (int i = 0; i < findings.size(); i++)
        {
            terminal.out().println(lines.get(i + 1));
            if (!findings.get(i).fix().isEmpty())
            {
                terminal.out().println("  fix: " + findings.get(i).fix());
            }
        }
    }
}
