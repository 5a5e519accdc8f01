package io.perigee.server.input;

import com.typesafe.config.ConfigException;
import io.perigee.server.terminal.Sizes;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Bounds the work for a file of keys and values, with the files that it includes. The time of the HOCON parser grows
 * with the square of the number of keys and of the length of a value, and its stack with the depth. One pass over the
 * text estimates these before the parser runs.
 */
final class ParseBudget
{
    static final int MAX_DEPTH = 64;
    private static final int MAX_FILES = 100;
    private static final int MAX_ENTRY_LENGTH = 16 * 1024;
    private static final int TOKENS_PER_KEY = 25;
    /** A long word counts as several tokens. A string without its closing quote ends with its line. */
    private static final Pattern TOKEN = Pattern.compile(
        "(?<comment>(?<![^\\s,{}\\[\\]\"])(?:#|//)[^\n]*+|(?m:^)\\h*+[;!][^\n]*+)|" +
        "\"\"\"(?s:.*?)(?:\"\"\"+|\\z)|\"(?:[^\"\\\\\n]++|\\\\.)*+\"?|\\$\\{|[\\w-]{1,32}|\\h{1,32}|(?s:.)");

    private final int maxKeys;
    private int fileCount;
    private int keyCount;
    private int tokenCount;
    private int length;

    ParseBudget(final int maxKeys)
    {
        this.maxKeys = maxKeys;
    }

    /** @throws ConfigException if this file and the earlier ones exceed a limit. */
    void charge(final TextFile file)
    {
        length += file.text().length();
        if (++fileCount > MAX_FILES || length > TextFile.MAX_LENGTH)
        {
            throw new Exceeded(file, "is past the limit of " + MAX_FILES + " files and " +
                Sizes.text(TextFile.MAX_LENGTH) + ", with all includes");
        }

        final Scan scan = new Scan(file);
        final Matcher token = TOKEN.matcher(file.text());
        while (token.find())
        {
            if (++tokenCount > TOKENS_PER_KEY * maxKeys)
            {
                throw new Exceeded(file, "has more than " + TOKENS_PER_KEY * maxKeys + " words, signs and lines");
            }
            if (token.start("comment") < 0)
            {
                scan.add(token.group());
            }
        }
    }

    /** A file that may be valid, but takes too much work. */
    static final class Exceeded extends ConfigException.Generic
    {
        private static final long serialVersionUID = 1L;

        Exceeded(final TextFile file, final String predicate)
        {
            super(file.path() + " " + predicate);
        }
    }

    /** The state within one file. An entry is a key with its plain value, or an element of a list. */
    private final class Scan
    {
        private final TextFile file;
        private int depth;
        private int entryLength;
        private int pointCount;
        private boolean hasKey;

        Scan(final TextFile file)
        {
            this.file = file;
        }

        void add(final String token)
        {
            entryLength += token.length();
            switch (token)
            {
                case "=", ":" -> countKey();
                case "${" -> depth++;
                case "}", "]" -> depth = Math.max(0, depth - 1);
                case "\n" -> startEntry(0);
                // Outside of brackets, a comma can be a part of a value.
                case "," -> startEntry(0 == depth ? entryLength : 0);
                case "{", "[" ->
                {
                    countKey();
                    depth++;
                    startEntry(0);
                }
                default -> pointCount += ".".equals(token) ? 1 : 0;
            }

            if (depth + (hasKey ? 0 : pointCount) > MAX_DEPTH)
            {
                throw new Exceeded(file, "is nested too deeply");
            }
            if (entryLength > MAX_ENTRY_LENGTH)
            {
                throw new Exceeded(file, "has a key or value of more than " + MAX_ENTRY_LENGTH + " characters");
            }
        }

        private void countKey()
        {
            if (!hasKey && ++keyCount > maxKeys)
            {
                throw new Exceeded(file, "has more than " + maxKeys + " keys");
            }
            hasKey = true;
        }

        private void startEntry(final int initialLength)
        {
            entryLength = initialLength;
            pointCount = 0;
            hasKey = false;
        }
    }
}
