package io.perigee.transport.tls;

import io.perigee.protocol.access.Principal;
import io.perigee.transport.TransportException;
import org.agrona.concurrent.EpochClock;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Credentials that follow their file, for rotation without a restart. Thread-safe.
 */
public final class CredentialsFile
{
    private static final int MAX_LENGTH_KIB = 256;

    private final Path path;
    private final EpochClock clock;
    private final Consumer<String> warningHandler;
    private volatile Credentials credentials;
    private byte[] contents;
    private String lastWarning = "";

    /**
     * @param warningHandler receives the reason why a changed file is not used, once.
     * @throws TransportException if the file cannot be used.
     */
    public CredentialsFile(final Path path, final EpochClock clock, final Consumer<String> warningHandler)
    {
        this.path = path;
        this.clock = clock;
        this.warningHandler = warningHandler;
        load();
    }

    /** The credentials as they were read last. Does not wait. */
    public Credentials current()
    {
        return credentials;
    }

    /** Read the file. The former credentials stay, as the same object, if it is unchanged or not valid. */
    public synchronized Credentials refresh()
    {
        try
        {
            load();
            lastWarning = "";
        }
        catch (final TransportException ex)
        {
            if (!lastWarning.equals(ex.getMessage()))
            {
                lastWarning = ex.getMessage();
                warningHandler.accept(ex.code().label() + " " + lastWarning + "; the former credentials stay in use");
            }
        }
        return credentials;
    }

    private void load()
    {
        try
        {
            final byte[] newContents = read();
            if (!Arrays.equals(contents, newContents))
            {
                final Credentials loaded = new Credentials(new Pem(newContents), clock);
                checkMode();
                checkPrincipal(loaded.identity().principal());
                credentials = loaded;
                contents = newContents;
            }
        }
        catch (final IOException ex)
        {
            throw unusable(Pem.invalid(ex instanceof NoSuchFileException ? "it does not exist" :
                ex instanceof AccessDeniedException ? "this user may not read it" : ex.getMessage()));
        }
        catch (final TransportException ex)
        {
            throw unusable(ex);
        }
    }

    private byte[] read() throws IOException
    {
        final PosixFileAttributes attributes = Files.readAttributes(path, PosixFileAttributes.class);
        if (!attributes.isRegularFile())
        {
            throw Pem.invalid("it is not a regular file");
        }
        if (0 == attributes.size() || attributes.size() > MAX_LENGTH_KIB * 1024)
        {
            throw Pem.invalid(0 == attributes.size() ? "it is empty" : "it is longer than " + MAX_LENGTH_KIB + " KiB");
        }
        return Files.readAllBytes(path);
    }

    private void checkMode() throws IOException
    {
        for (final PosixFilePermission permission : Files.getPosixFilePermissions(path))
        {
            if (PosixFilePermission.OTHERS_READ == permission || PosixFilePermission.OTHERS_WRITE == permission)
            {
                throw Pem.invalid("all users can read or change it; protect it with 'chmod 600'");
            }
        }
    }

    private void checkPrincipal(final Principal principal)
    {
        if (null != credentials && !credentials.identity().principal().equals(principal))
        {
            throw Pem.invalid("it now names " + principal.uri() + ", which needs a restart");
        }
    }

    private TransportException unusable(final TransportException reason)
    {
        return new TransportException(
            reason.code(), "the credentials file " + path + " cannot be used: " + reason.getMessage());
    }
}
