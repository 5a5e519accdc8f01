package io.perigee.server.input;

import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;

import java.io.File;
import java.io.IOException;
import java.io.StreamTokenizer;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Replaces an argument {@code @FILE} by the words of that file. The syntax is that of picocli, which would read such a
 * file without any limit.
 */
public final class ArgumentFiles
{
    private static final int MAX_FILES = 32;
    private static final int MAX_FILE_LENGTH = 1024 * 1024;
    private static final int MAX_WORDS = 20_000;

    private final List<String> expanded = new ArrayList<>();
    private final Set<File> open = new HashSet<>();
    private int fileCount;
    private int wordCount;

    private ArgumentFiles()
    {
    }

    /** @throws CommandException if a file exists, but is no text or exceeds a limit. */
    public static String[] expand(final String... arguments)
    {
        final ArgumentFiles files = new ArgumentFiles();
        List.of(arguments).forEach(files::add);
        return files.expanded.toArray(String[]::new);
    }

    private void add(final String argument)
    {
        if (argument.startsWith("@@"))
        {
            expanded.add(argument.substring(1));
        }
        else if (argument.length() > 1 && argument.startsWith("@") && new File(argument.substring(1)).canRead())
        {
            final File file = new File(argument.substring(1));
            if (open.add(file))
            {
                addWords(file);
                open.remove(file);
            }
        }
        else
        {
            expanded.add(argument);
        }
    }

    private void addWords(final File file)
    {
        require(++fileCount <= MAX_FILES, file);
        final StreamTokenizer words =
            new StreamTokenizer(new StringReader(TextFile.read(file.toPath(), MAX_FILE_LENGTH).text()));
        words.resetSyntax();
        words.wordChars('!', 0xFF);
        words.whitespaceChars(0, ' ');
        words.quoteChar('"');
        words.quoteChar('\'');
        words.commentChar('#');
        try
        {
            while (StreamTokenizer.TT_EOF != words.nextToken())
            {
                require(++wordCount <= MAX_WORDS, file);
                add(words.sval);
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private static void require(final boolean isWithinLimits, final File file)
    {
        if (!isWithinLimits)
        {
            throw new CommandException(ErrorCode.COMMAND_INVALID, "with @" + file + ", the arguments have more than " +
                MAX_WORDS + " words or " + MAX_FILES + " files", "Write @@ for an argument that starts with @.");
        }
    }
}
