package io.perigee.server.input;

import com.typesafe.config.ConfigUtil;

import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Prepares HOCON for its parser. Valid HOCON keeps its values, and each line its number.
 * <ul>
 * <li>What the parser rejects in a value without quotes, such as the colon of an address or the commas of a list, gets
 * quotes.</li>
 * <li>HOCON cannot hold both {@code a.b} and {@code a.b.c}, so the first becomes {@code a.b._}.</li>
 * <li>What HOCON drops without a word gives a warning.</li>
 * </ul>
 */
final class HoconText
{
    /** The last part of a key that was extended. */
    static final String LEAF = "_";

    private static final String STRING = "\"(?:\\\\.|[^\"\\\\\n])*+\"";
    static final String COMMENT = "(?:#|//)[^\n]*+";
    private static final Pattern SPACE = Pattern.compile("(?:[\\s\\h]|" + COMMENT + ")*+");
    private static final Pattern GAP = Pattern.compile("(?:[\\s\\h,]|" + COMMENT + ")*+");
    private static final Pattern BLANKS = Pattern.compile("\\h*+");
    private static final Pattern REST_OF_LINE = Pattern.compile("[^\n]*+");
    private static final Pattern INCLUDE = Pattern.compile("include\\s+[a-z(\\h]*+" + STRING + "[\\h)]*+");
    private static final Pattern KEY = Pattern.compile(
        "((?:" + STRING + "|[^\\s\\h\"{}\\[\\]:=,+#$])++)([\\s\\h]*+(?:[=:]|\\+=|(?=\\{)))");
    /** A key that cannot be the host of an address. */
    private static final Pattern CLEAR_KEY = Pattern.compile("[A-Za-z][\\w.-]*+\\h*+(?:[={]|:\\h)");
    private static final Pattern KEY_IN_VALUE = Pattern.compile("\\h(?:[A-Za-z][\\w.-]*+\\h*+=\\h|perigee\\.)");
    private static final Pattern END_OF_VALUE = Pattern.compile("\\z|[\n}#]|//");
    static final Pattern QUOTED = Pattern.compile("\"\"\"(?s:.*?)\"\"\"+|" + STRING);
    private static final Pattern SUBSTITUTION = Pattern.compile("\\$\\{([^}\n]*+)}");
    private static final Pattern IPV6 = Pattern.compile("\\[(?=(?:[\\p{XDigit}.]*+:){2})[\\p{XDigit}:.]++]");
    private static final Pattern COMMENT_START = Pattern.compile("#|//");
    private static final String RESERVED = "$:=+`^?!@*&\\";

    private final StringBuilder out = new StringBuilder();
    /** The line of each key that has a literal value. */
    private final TreeMap<String, Integer> lines = new TreeMap<>();
    private final TextFile file;
    private final String text;
    private final Set<String> prefixEnds;
    private final Consumer<String> warnings;
    private int at;
    private int line = 1;
    private int countedTo;

    private HoconText(final TextFile file, final Set<String> prefixEnds, final Consumer<String> warnings)
    {
        this.file = file;
        this.text = file.text();
        this.prefixEnds = prefixEnds;
        this.warnings = warnings;
    }

    /**
     * @param prefixEnds the last parts of valid keys with which other valid keys start.
     */
    static String prepare(final TextFile file, final Set<String> prefixEnds, final Consumer<String> warnings)
    {
        final HoconText hocon = new HoconText(file, prefixEnds, warnings);
        while (hocon.at < hocon.text.length())
        {
            hocon.fields("");
        }
        hocon.lines.forEach(hocon::checkPrefix);
        return hocon.out.toString();
    }

    /** The key under which the parser keeps a value. */
    static String extend(final String key, final Set<String> prefixEnds)
    {
        final String end = key.substring(key.lastIndexOf('.') + 1).replace("\"", "").strip();
        return prefixEnds.stream().anyMatch(end::equalsIgnoreCase) ? key.stripTrailing() + "." + LEAF : key;
    }

    /** Copies fields, and the brace after them. */
    private void fields(final String prefix)
    {
        for (copy(GAP); at < text.length() && !copy('}'); copy(GAP))
        {
            final Matcher key = match(KEY, at);
            if (copy('{'))
            {
                fields(prefix);
            }
            else if (isAt(';'))
            {
                out.append('#');
                copy(REST_OF_LINE);
            }
            else if (null != key)
            {
                field(prefix + key.group(1).replace("\"", ""), key);
            }
            else if (!copy(INCLUDE))
            {
                // The parser reports it.
                copy(REST_OF_LINE);
            }
        }
    }

    private void field(final String path, final Matcher key)
    {
        final int keyLine = line();
        final int valueStart = match(SPACE, key.end()).end();
        final boolean isObject = text.startsWith("{", valueStart);
        out.append(isObject ? key.group(1) : extend(key.group(1), prefixEnds)).append(key.group(2));
        at = key.end();
        if (valueStart == text.length() || text.startsWith("}", valueStart) ||
            text.substring(at, valueStart).contains("\n") && null != match(CLEAR_KEY, valueStart))
        {
            out.append("\"\"");
            return;
        }

        copy(SPACE);
        value(path, false);
        if (!isObject && !key.group(2).endsWith("+=") && !text.substring(valueStart, at).contains("${"))
        {
            final Integer earlier = lines.put(path, keyLine);
            if (null != earlier)
            {
                warn(keyLine, "sets " + path + " again, so the value in line " + earlier + " is ignored");
            }
        }
    }

    private void value(final String path, final boolean isElement)
    {
        do
        {
            if (copy('{'))
            {
                fields(path + ".");
            }
            else if (null == match(IPV6, at) && copy('['))
            {
                elements(path);
            }
            else
            {
                new Scalar().copy(isElement);
            }
            copy(BLANKS);
        }
        while (isAt('{') || isAt('['));
    }

    private void elements(final String path)
    {
        for (copy(GAP); at < text.length() && !copy(']') && !copy('}'); copy(GAP))
        {
            value(path, true);
        }
    }

    private void checkPrefix(final String path, final int keyLine)
    {
        final String longer = lines.ceilingKey(path + ".");
        if (null != longer && longer.startsWith(path + ".") && path.equals(extend(path, prefixEnds)))
        {
            warn(keyLine, "sets " + path + ", and line " + lines.get(longer) + " sets " + longer +
                "; HOCON ignores the earlier one");
        }
    }

    private Matcher match(final Pattern pattern, final int start)
    {
        final Matcher matcher = pattern.matcher(text).region(start, text.length());
        return matcher.lookingAt() ? matcher : null;
    }

    private boolean copy(final Pattern pattern)
    {
        final Matcher matcher = match(pattern, at);
        if (null != matcher)
        {
            out.append(matcher.group());
            at = matcher.end();
        }
        return null != matcher;
    }

    private boolean copy(final char c)
    {
        final boolean isThere = isAt(c);
        if (isThere)
        {
            out.append(text.charAt(at++));
        }
        return isThere;
    }

    private boolean isAt(final char c)
    {
        return at < text.length() && c == text.charAt(at);
    }

    private int line()
    {
        for (; countedTo < at; countedTo++)
        {
            line += '\n' == text.charAt(countedTo) ? 1 : 0;
        }
        return line;
    }

    private void warn(final int number, final String predicate)
    {
        warnings.accept("line " + number + " of " + file.path() + " " + predicate);
    }

    /** A value that is neither an object nor a list. */
    private final class Scalar
    {
        private final StringBuilder repaired = new StringBuilder();
        private final int start = at;
        private boolean hasQuotes;
        private boolean hasReserved;

        void copy(final boolean isElement)
        {
            boolean hasMore = true;
            while (hasMore && at < text.length())
            {
                hasMore = takeToken() || takeCharacter(isElement);
            }
            // HOCON would remove the quotes of a shell command, and a second key is no part of a value.
            final String written = text.substring(start, at);
            out.append(hasReserved && (hasQuotes || KEY_IN_VALUE.matcher(written).find()) ? written : repaired);
        }

        private boolean takeToken()
        {
            final Matcher quoted = match(QUOTED, at);
            if (null != quoted)
            {
                hasQuotes = true;
                return take(quoted.end(), quoted.group());
            }
            final Matcher variable = match(SUBSTITUTION, at);
            if (null != variable)
            {
                // A name without a point is one of the environment.
                final String name = variable.group(1);
                return take(variable.end(), "${" + (name.contains(".") ? extend(name, prefixEnds) : name) + "}");
            }
            final Matcher address = match(IPV6, at);
            return null != address && takeReserved(address.group());
        }

        private boolean takeCharacter(final boolean isElement)
        {
            final char c = text.charAt(at);
            final Matcher comment = match(COMMENT_START, at);
            if (null != comment)
            {
                final char before = text.charAt(at - 1);
                final boolean isInWord = at > start && !Character.isWhitespace(before) && "\"}".indexOf(before) < 0;
                if (isInWord && !hasReserved)
                {
                    warn(line(), "has " + comment.group() + " within a value, where it starts a comment: put the " +
                        "value in double quotes, or a blank before the comment");
                }
                return isInWord && hasReserved && takeReserved(comment.group());
            }
            if (',' == c)
            {
                return !isElement && hasNextPart() && take(at + 1, "\",\"");
            }
            return RESERVED.indexOf(c) >= 0 ? takeReserved(String.valueOf(c)) :
                "\n{}[]".indexOf(c) < 0 && take(at + 1, String.valueOf(c));
        }

        /** Whether the comma separates the parts of a list, and not two fields. */
        private boolean hasNextPart()
        {
            final int next = match(BLANKS, at + 1).end();
            return null == match(END_OF_VALUE, next) && null == match(INCLUDE, next) &&
                null == match(hasReserved ? CLEAR_KEY : KEY, next);
        }

        private boolean takeReserved(final String reserved)
        {
            hasReserved = true;
            return take(at + reserved.length(), ConfigUtil.quoteString(reserved));
        }

        private boolean take(final int end, final String replacement)
        {
            repaired.append(replacement);
            at = end;
            return true;
        }
    }
}
