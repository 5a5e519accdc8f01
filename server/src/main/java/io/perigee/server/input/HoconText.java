package io.perigee.server.input;

import com.typesafe.config.ConfigUtil;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Adds to HOCON what the manual promises and the parser lacks. Valid HOCON keeps its values, and each line its number.
 * <ul>
 * <li>Addresses and lists need no quotes: their colons, commas and other signs get them here.</li>
 * <li>HOCON cannot hold both {@code a.b} and {@code a.b.c}, so the first becomes {@code a.b._}.</li>
 * <li>What HOCON drops without a word, such as the first value of a repeated key, gives a warning.</li>
 * </ul>
 * All other text is copied, and the parser judges it.
 */
final class HoconText
{
    /** The last part of a key that was extended. */
    static final String LEAF = "_";

    private static final String STRING = "\"(?:\\\\.|[^\"\\\\\n])*+\"";
    static final String QUOTED = "\"\"\"(?s:.*?)\"\"\"+|" + STRING;
    static final String COMMENT = "(?:#|//)[^\n]*+";
    private static final String VARIABLE = "\\$\\{(?<name>[^}\n]*+)}";
    private static final String IPV6 = "\\[(?=(?:[\\p{XDigit}.]*+:){2})[\\p{XDigit}:.]++]";
    private static final String NAME = "(?:" + STRING + "|(?!//)[^\\s\\h\"{}\\[\\]:=,+#$])++";
    private static final String GAP = "(?:[\\s\\h]|" + COMMENT + ")*+";
    /** A key and the gap up to its value, which can be on a later line unless it looks like another key. */
    private static final Pattern KEY = Pattern.compile("(?<key>" + NAME + ")(?<sign>[\\s\\h]*+(?:[=:]|\\+=|(?=\\{)))" +
        "\\h*+(?:" + GAP + "(?!" + NAME + GAP + "[=:{]))?");
    /** A key that cannot be the host of an address. */
    private static final Pattern CLEAR_KEY = Pattern.compile("[A-Za-z][\\w.-]*+\\h*+(?:[={]|:\\h)");
    /** An element of a list, or a value up to a comma or the next key. */
    private static final Pattern PART = Pattern.compile("(?:" + QUOTED + "|" + VARIABLE + "|" + IPV6 +
        "|\\h++(?!" + CLEAR_KEY + "|#|//)|(?!//)[^\\s\\h\"{}\\[\\],#])++");
    private static final Pattern COMMA = Pattern.compile(",\\h*+(?!include\\s)");
    private static final Pattern SIGN =
        Pattern.compile(QUOTED + "|" + VARIABLE + "|(?<sign>" + IPV6 + "|[$:=+`^?!@*&\\\\])|(?<comma>,)");
    private static final Pattern COMMENT_START = Pattern.compile("#|//");
    private static final Pattern OTHER = Pattern.compile(QUOTED + "|" + COMMENT + "|" + NAME + "|(?s:.)");

    private final StringBuilder out = new StringBuilder();
    /** The line of each key that has a literal value. */
    private final TreeMap<String, Integer> lines = new TreeMap<>();
    /** The open brackets, the innermost first. */
    private final Deque<Bracket> brackets = new ArrayDeque<>();
    private final TextFile file;
    private final String text;
    private final Set<String> prefixEnds;
    private final Consumer<String> warnings;
    /** The whole last key, with a point after it. */
    private String lastPrefix = "";
    private int at;
    private int line = 1;

    private record Bracket(String prefix, boolean isList)
    {
    }

    private HoconText(final TextFile file, final Set<String> prefixEnds, final Consumer<String> warnings)
    {
        this.file = file;
        this.text = file.text();
        this.prefixEnds = prefixEnds;
        this.warnings = warnings;
        brackets.push(new Bracket("", false));
    }

    /**
     * @param prefixEnds the last parts of valid keys with which other valid keys start.
     */
    static String prepare(final TextFile file, final Set<String> prefixEnds, final Consumer<String> warnings)
    {
        final HoconText hocon = new HoconText(file, prefixEnds, warnings);
        while (hocon.at < hocon.text.length())
        {
            hocon.next();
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

    private void next()
    {
        final boolean isInList = brackets.peek().isList;
        final Matcher found = match(isInList ? PART : KEY, at);
        if (null == found)
        {
            copyOther(match(OTHER, at).group());
        }
        else if (isInList)
        {
            copyValue(found.group());
        }
        else
        {
            copyField(found);
        }
    }

    private void copyOther(final String token)
    {
        if ("{".equals(token) || "[".equals(token))
        {
            brackets.push(new Bracket(lastPrefix, "[".equals(token)));
        }
        else if (("}".equals(token) || "]".equals(token)) && brackets.size() > 1)
        {
            lastPrefix = brackets.pop().prefix;
        }
        take(token, token);
    }

    private void copyField(final Matcher field)
    {
        final String key = field.group("key");
        final String path = brackets.peek().prefix + key.replace("\"", "");
        final boolean isObject = text.startsWith("{", field.end());
        final String value = valueAt(field.end());
        if (!isObject && !field.group("sign").endsWith("+=") && !value.contains("${"))
        {
            final Integer earlier = lines.put(path, line);
            if (null != earlier)
            {
                warn(line, "sets " + path + " again, so the value in line " + earlier + " is ignored");
            }
        }
        lastPrefix = path + ".";
        take(field.group(), (isObject ? key : extend(key, prefixEnds)) + field.group().substring(key.length()));
        copyValue(value);
    }

    /** Empty for an object or a list in brackets. A comma ends the value only if a key follows. */
    private String valueAt(final int start)
    {
        int end = start;
        boolean isAddress = false;
        Matcher part = match(PART, start);
        while (null != part)
        {
            end = part.end();
            isAddress |= hasSign(part.group());
            final Matcher comma = match(COMMA, end);
            part = null == comma || null != match(isAddress ? CLEAR_KEY : KEY, comma.end()) ?
                null : match(PART, comma.end());
        }
        return text.substring(start, end);
    }

    private void copyValue(final String value)
    {
        final Matcher comment = match(COMMENT_START, at + value.length());
        final boolean isCut = null != comment && value.matches("(?s).*[^\\h\"}]");
        if (isCut)
        {
            warn(line, "has " + comment.group() + " within a value, where it starts a comment: put the value in " +
                "double quotes, or a blank before the comment");
        }

        // The parser must refuse the signs of a value that it would change: it removes comments and quotes.
        final boolean isRefused = isCut || value.contains("\"") && hasSign(value);
        final Matcher token = SIGN.matcher(value);
        take(value, token.replaceAll((found) -> Matcher.quoteReplacement(rewrite(token, isRefused))));
    }

    private String rewrite(final Matcher token, final boolean isRefused)
    {
        // A name without a point is one of the environment.
        final String name = token.group("name");
        if (null != name && name.contains("."))
        {
            return "${" + extend(name, prefixEnds) + "}";
        }
        final boolean isSign = null != token.group("sign") || null != token.group("comma");
        return isSign && !isRefused ? ConfigUtil.quoteString(token.group()) : token.group();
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

    private void take(final String written, final String replacement)
    {
        out.append(replacement);
        at += written.length();
        line += (int)written.chars().filter((c) -> '\n' == c).count();
    }

    private void warn(final int number, final String predicate)
    {
        warnings.accept("line " + number + " of " + file.path() + " " + predicate);
    }

    private static boolean hasSign(final String value)
    {
        final Matcher token = SIGN.matcher(value);
        while (token.find())
        {
            if (null != token.group("sign"))
            {
                return true;
            }
        }
        return false;
    }
}
