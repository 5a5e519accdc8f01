package io.perigee.gateway.access;

import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Principal;
import io.perigee.settings.TypedText;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

import static java.nio.file.attribute.PosixFilePermission.OTHERS_READ;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_WRITE;

/**
 * The secret keys of users, from a file with lines of the form {@code USER = SECRET}. Messages never quote the file.
 * Thread-safe.
 */
public final class SecretsFile
{
    private static final int MAX_LENGTH_KIB = 1024;
    private static final Pattern SECRET = Pattern.compile("(?![\"'])[!-~]{8,256}");

    private final Path path;
    private final UnaryOperator<InputStream> textDecoder;
    private final Consumer<String> warningHandler;
    private volatile Map<String, String> secrets;
    private String contents;
    private String lastWarning = "";

    /** @throws PerigeeException if the file cannot be used. */
    SecretsFile(final Path path, final UnaryOperator<InputStream> textDecoder, final Consumer<String> warningHandler)
    {
        this.path = path;
        this.textDecoder = textDecoder;
        this.warningHandler = warningHandler;
        load();
    }

    /** Whether the file can hold this secret. */
    public static boolean isSecret(final String text)
    {
        return SECRET.matcher(text).matches();
    }

    /** Null if the user has none. */
    String secret(final String user)
    {
        return secrets.get(user);
    }

    /** Reread the file. The former secrets stay if it is not valid. */
    synchronized void refresh()
    {
        try
        {
            load();
            lastWarning = "";
        }
        catch (final PerigeeException ex)
        {
            if (!lastWarning.equals(ex.getMessage()))
            {
                lastWarning = ex.getMessage();
                warningHandler.accept(ex.code().label() + " " + lastWarning + "; the former secrets stay in use");
            }
        }
    }

    private void load()
    {
        final String text = read();
        if (!text.equals(contents))
        {
            secrets = parse(text.replaceAll("\\h", " ").lines().map(TypedText::strip).toList());
            contents = text;
        }
    }

    private String read()
    {
        try
        {
            final PosixFileAttributes file = Files.readAttributes(path, PosixFileAttributes.class);
            require(file.isRegularFile(), "is not a regular file");
            require(file.size() <= MAX_LENGTH_KIB * 1024, "is longer than " + MAX_LENGTH_KIB + " KiB");
            require(!file.permissions().contains(OTHERS_READ) && !file.permissions().contains(OTHERS_WRITE),
                "is open to all users; protect it with 'chmod 600'");

            try (InputStream in = textDecoder.apply(Files.newInputStream(path)))
            {
                return new String(in.readAllBytes(), StandardCharsets.UTF_8);
            }
        }
        catch (final IOException ex)
        {
            throw invalid(ex instanceof NoSuchFileException ? "does not exist" :
                ex instanceof AccessDeniedException ? "is not readable for this user" :
                "cannot be read: " + ex.getMessage());
        }
    }

    private Map<String, String> parse(final List<String> lines)
    {
        final Map<String, String> parsed = new HashMap<>();
        for (int i = 0; i < lines.size(); i++)
        {
            if (!lines.get(i).isEmpty() && !lines.get(i).startsWith("#"))
            {
                final String[] parts = lines.get(i).split("=", 2);
                final String user = parts[0].strip();
                final String where = " in line " + (i + 1);
                require(2 == parts.length && Principal.isValidName(user),
                    "has no user" + where + "; write USER = SECRET, with a name from the policy");
                final String secret = parts[1].strip().split(" #", 2)[0].strip();
                require(isSecret(secret),
                    "has no valid secret" + where + "; use 8 to 256 ASCII characters without blanks or quotes");
                require(null == parsed.put(user, secret), "repeats a user" + where + "; keep one line");
            }
        }

        return parsed;
    }

    private void require(final boolean isValid, final String fault)
    {
        if (!isValid)
        {
            throw invalid(fault);
        }
    }

    private PerigeeException invalid(final String fault)
    {
        return new PerigeeException(ErrorCode.CONFIGURATION_INVALID, "the secrets file " + path + " " + fault);
    }
}
