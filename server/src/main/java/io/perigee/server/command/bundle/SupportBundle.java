package io.perigee.server.command.bundle;

import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.Failures;
import io.perigee.server.terminal.ShutdownSignal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * A zip file of texts without secrets. A part that cannot be collected is listed with its reason, and the others are
 * collected all the same.
 */
public final class SupportBundle implements AutoCloseable
{
    private static final String HIDDEN = "***";
    /** Finds secrets that this process has not been given. */
    private static final Pattern SECRET_SETTING =
        Pattern.compile("(?i)(\\.(?:token|secret|password)\"? *(?:=|:|is ) *)(\"[^\"\\n]*\"|\\S+)");
    /** A key that was pasted into a setting in the place of its file's name appears in errors. */
    private static final Pattern PRIVATE_KEY = Pattern.compile("-----BEGIN [A-Z ]*PRIVATE KEY-----[^-]*");

    private final List<String> contents = new ArrayList<>();
    private final List<String> missing = new ArrayList<>();
    private final Map<String, Future<String>> started = new LinkedHashMap<>();
    private final Path file;
    private final List<String> secrets;
    private final ShutdownSignal shutdownSignal;
    private final ZipOutputStream zip;

    /**
     * @param file           that does not exist.
     * @param secrets        to hide wherever they occur; empty ones are ignored.
     * @param shutdownSignal after which parts are left out.
     */
    public SupportBundle(final Path file, final List<String> secrets, final ShutdownSignal shutdownSignal)
    {
        this.file = file;
        this.secrets = secrets.stream().filter((secret) -> !secret.isEmpty()).toList();
        this.shutdownSignal = shutdownSignal;
        try
        {
            zip = new ZipOutputStream(Files.newOutputStream(Files.createFile(
                file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))));
        }
        catch (final IOException ex)
        {
            throw notWritable(ex);
        }
    }

    public void add(final String name, final Callable<String> source)
    {
        if (shutdownSignal.isRequested())
        {
            omit(name, "interrupted");
            return;
        }

        final String text;
        try
        {
            text = source.call();
        }
        catch (final Exception ex)
        {
            omit(name, reason(ex instanceof ExecutionException ? ex.getCause() : ex));
            return;
        }
        write(name, text);
        contents.add(name);
    }

    /** Collect a part on a thread of its own, so that the timeouts of a dead server do not add up. */
    public void start(final String name, final Callable<String> source)
    {
        final FutureTask<String> task = new FutureTask<>(source);
        started.put(name, task);
        if (!shutdownSignal.isRequested())
        {
            new Thread(task, "perigee-bundle").start();
        }
    }

    /** Wait for the started parts, and add them. */
    public void addStarted()
    {
        started.forEach((name, task) -> add(name, task::get));
        started.clear();
    }

    public void omit(final String name, final String reason)
    {
        missing.add(hide("missing " + name + ": " + reason));
    }

    /** A line for each part that is missing. */
    public List<String> missing()
    {
        return missing;
    }

    @Override
    public void close()
    {
        try (zip)
        {
            contents.addAll(missing);
            write("contents.txt", String.join("\n", contents) + "\n");
        }
        catch (final IOException ex)
        {
            throw notWritable(ex);
        }
    }

    static String reason(final Throwable failure)
    {
        return failure instanceof NoSuchFileException ? "no such file or directory" :
            failure instanceof AccessDeniedException ? "permission denied" :
            failure instanceof FileAlreadyExistsException ? "it exists" :
            Failures.firstLine(String.valueOf(failure.getMessage()));
    }

    private void write(final String name, final String text)
    {
        try
        {
            zip.putNextEntry(new ZipEntry(name));
            zip.write(hide(text).getBytes(StandardCharsets.UTF_8));
        }
        catch (final IOException ex)
        {
            throw notWritable(ex);
        }
    }

    private String hide(final String text)
    {
        String result = PRIVATE_KEY.matcher(text).replaceAll(HIDDEN);
        for (final String secret : secrets)
        {
            result = result.replace(secret, HIDDEN);
        }
        return SECRET_SETTING.matcher(result).replaceAll("$1" + HIDDEN);
    }

    private CommandException notWritable(final IOException cause)
    {
        return new CommandException(ErrorCode.COMMAND_INVALID,
            "the file " + file + " cannot be written: " + reason(cause), "Name another one with --out.", cause);
    }
}
