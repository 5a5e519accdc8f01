package io.perigee.settings;

import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Texts and paths as people type and paste them: with blanks or quotes around them, or with {@code ~}.
 */
public final class TypedText
{
    /** Opening quotes; the closing one has the same index in {@link #CLOSING}. */
    private static final String OPENING = "'\"\u2018\u201c\u201e";
    private static final String CLOSING = "'\"\u2019\u201d\u201c";
    /** Stands for bytes that could not be decoded. */
    private static final char REPLACEMENT = '\ufffd';
    private static final String NOT_UTF_8 = "has bytes that are not UTF-8: save the file as UTF-8";
    private static final Pattern UNEXPANDED = Pattern.compile("^~|(^|/)\\$[{A-Za-z_]|^%\\w+%");
    private static final Pattern BRACKETED_LIST = Pattern.compile("^\\[([^\\[\\].,]*+[.,][^\\[\\]]*+)]$");
    /** With the blanks around it. Each run of blanks is scanned only once. */
    private static final Pattern SIGN = Pattern.compile("(?:(?<!\\h)\\h++)?([=:])\\h*+");
    private static final Pattern IPV6_ADDRESS = Pattern.compile("\\[(\\p{XDigit}*:){2}[^\\s,;]*]");

    private TypedText()
    {
    }

    /** A text without the blanks and invisible characters around it. */
    public static String strip(final String text)
    {
        int start = 0;
        int end = text.length();
        while (start < end && isBlank(text.charAt(start)))
        {
            start++;
        }
        while (start < end && isBlank(text.charAt(end - 1)))
        {
            end--;
        }
        return text.substring(start, end);
    }

    /** The same, and without one pair of quotes around all of it. */
    public static String unquote(final String text)
    {
        final String stripped = strip(text);
        return isQuoted(stripped) ? strip(stripped.substring(1, stripped.length() - 1)) : stripped;
    }

    /** The path with the home directory in the place of a leading {@code ~}, unless it exists as it is written. */
    public static Path expandHome(final String text)
    {
        if (!"~".equals(text) && !text.startsWith("~/") || new File(text).exists())
        {
            return Path.of(text);
        }
        final String home = System.getenv("HOME");
        return Path.of(null == home || home.isEmpty() ? System.getProperty("user.home") : home, text.substring(1));
    }

    static String text(final String text, final Consumer<String> warnings)
    {
        if (text.indexOf(REPLACEMENT) >= 0)
        {
            warnings.accept(NOT_UTF_8);
        }
        return unquote(text);
    }

    /** Blanks beside {@code =} or {@code :} are within an element. */
    static String list(final String text)
    {
        final String elements =
            IPV6_ADDRESS.matcher(text).matches() ? text : BRACKETED_LIST.matcher(text).replaceFirst("$1");
        return Arrays.stream(SIGN.matcher(elements).replaceAll("$1").split("[\\s\\h,;]+")).map(TypedText::unquote)
            .filter((element) -> !element.isEmpty()).collect(Collectors.joining(","));
    }

    /** Each character of a secret counts. */
    static String secret(final String text, final Consumer<String> warnings)
    {
        if (text.indexOf(REPLACEMENT) >= 0)
        {
            warnings.accept(NOT_UTF_8);
        }
        else if (!text.equals(unquote(text)))
        {
            warnings.accept("has quotes or blanks around it, which count as a part of it");
        }
        return text;
    }

    /** A path that exists as it is written stays: it may have the data of an earlier start. */
    static Path path(final String text, final Consumer<String> warnings)
    {
        final String stripped = unquote(text);
        final boolean isInHome = "~".equals(stripped) || stripped.startsWith("~/");
        final String flaw = flaw(isInHome ? "." + stripped.substring(1) : stripped);
        if ((null != flaw || isInHome || !stripped.equals(text)) && new File(text).exists())
        {
            warnings.accept("is taken literally, because \"" + new File(text).getAbsolutePath() + "\" exists");
            return Path.of(text);
        }
        if (null != flaw)
        {
            throw new Setting.Flaw(flaw);
        }
        return expandHome(stripped);
    }

    private static String flaw(final String path)
    {
        if (!path.isEmpty() && OPENING.indexOf(path.charAt(0)) >= 0)
        {
            return "has quotes that do not enclose the whole path: remove them, or put one pair around all of it";
        }
        if (UNEXPANDED.matcher(path).find())
        {
            return "has a variable or a user's name that is not expanded: write the whole path, or start it with ~/";
        }
        return path.indexOf(REPLACEMENT) >= 0 ? NOT_UTF_8 : null;
    }

    private static boolean isQuoted(final String text)
    {
        final int kind = text.isEmpty() ? -1 : OPENING.indexOf(text.charAt(0));
        return kind >= 0 && text.length() > 1 && text.indexOf(CLOSING.charAt(kind), 1) == text.length() - 1;
    }

    /** Java counts neither no-break spaces nor characters without width as white space. */
    private static boolean isBlank(final char c)
    {
        return Character.isWhitespace(c) || Character.isSpaceChar(c) || Character.FORMAT == Character.getType(c);
    }
}
