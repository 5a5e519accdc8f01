package io.perigee.broker.filter;

import org.apache.activemq.artemis.selector.strict.Token;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.AND;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.BETWEEN;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.EOF;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.OR;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.QUOTED_ID;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.STRING_LITERAL;

/**
 * A comparison of a property with constants that each passing message must meet, tested on its bytes. It only rejects
 * messages, at a fraction of the library's cost; the library decides about all others. So the bounds of a number may be
 * inclusive and rounded.
 */
final class Pretest
{
    private static final String TEXT = "'";
    private static final String NUMBER = "(-?\\d++(?:\\.\\d++)?+)";
    private static final Pattern TEXTS = Pattern.compile("='|IN\\('(,'){0,7}\\)");
    private static final Pattern BOUND = Pattern.compile("(=|[<>]=?)" + NUMBER);
    private static final Pattern RANGE = Pattern.compile("BETWEEN" + NUMBER + "AND" + NUMBER);
    /** Stands for all bytes that are not valid UTF-8. */
    private static final char REPLACEMENT = '\ufffd';

    private final MessageProperty property;
    /** Null for a number. */
    private final Utf8Text[] texts;
    private final double min;
    private final double max;

    private Pretest(final MessageProperty property, final Utf8Text[] texts, final double min, final double max)
    {
        this.property = property;
        this.texts = texts;
        this.min = min;
        this.max = max;
    }

    /** The tests for the conditions that the outermost ANDs of a valid filter join. */
    static Pretest[] of(final List<Token> tokens, final Operands operands)
    {
        final List<Pretest> tests = new ArrayList<>();
        boolean isInRange = false;
        int depth = 0;
        int start = 0;
        for (int i = 0; i < tokens.size(); i++)
        {
            final int kind = tokens.get(i).kind;
            depth += Tokens.OPEN == kind ? 1 : Tokens.CLOSE == kind ? -1 : 0;
            if (0 == depth && OR == kind)
            {
                return new Pretest[0];
            }
            if (0 == depth && (EOF == kind || AND == kind && !isInRange))
            {
                add(tests, tokens.get(start), tokens.subList(start + 1, i), operands);
                start = i + 1;
            }
            isInRange = BETWEEN == kind || isInRange && AND != kind;
        }
        return tests.toArray(Pretest[]::new);
    }

    /** Whether the current message of the operands cannot pass. */
    boolean rejects()
    {
        if (null == texts)
        {
            final double value = property.doubleValue();
            return !(min <= value && value <= max);
        }
        for (final Utf8Text text : texts)
        {
            if (property.hasValue(text))
            {
                return false;
            }
        }
        return true;
    }

    private static void add(
        final List<Pretest> tests, final Token name, final List<Token> rest, final Operands operands)
    {
        if (!Tokens.isName(name) || rest.stream().anyMatch((token) -> token.image.indexOf(REPLACEMENT) >= 0))
        {
            return;
        }

        final MessageProperty property = operands.property(QUOTED_ID == name.kind ? Tokens.unquote(name) : name.image);
        final String form = form(rest);
        final Matcher bound = BOUND.matcher(form);
        final Matcher range = RANGE.matcher(form);
        if (TEXTS.matcher(form).matches())
        {
            tests.add(new Pretest(property, rest.stream().filter((token) -> STRING_LITERAL == token.kind)
                .map(Tokens::unquote).map(Utf8Text::new).toArray(Utf8Text[]::new), 0, 0));
        }
        else if (bound.matches())
        {
            final double value = Double.parseDouble(bound.group(2));
            tests.add(new Pretest(property, null, form.startsWith("<") ? Double.NEGATIVE_INFINITY : value,
                form.startsWith(">") ? Double.POSITIVE_INFINITY : value));
        }
        else if (range.matches())
        {
            tests.add(
                new Pretest(property, null, Double.parseDouble(range.group(1)), Double.parseDouble(range.group(2))));
        }
    }

    /** The tokens in upper case and without blanks, with a quote for each text. */
    private static String form(final List<Token> tokens)
    {
        final StringBuilder form = new StringBuilder();
        tokens.forEach((token) -> form.append(STRING_LITERAL == token.kind ? TEXT : token.image));
        return form.toString().toUpperCase(Locale.ROOT);
    }
}
