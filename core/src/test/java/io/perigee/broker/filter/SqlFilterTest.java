package io.perigee.broker.filter;

import io.perigee.journal.record.MessageCursor;
import io.perigee.journal.record.PropertiesCodec;
import io.perigee.journal.record.RecordHeaderEncoder;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(20)
class SqlFilterTest
{
    private static final MessageCursor ORDER = message("k1 k2", Map.of(
        "TAGS", "new", "qty", "20", "px", "100.5", "limit", "9", "id", "9007199254740993", "isLive", "true",
        "venue", "Z\u00fcrich's", "order-id", "7", "empty", "", "xpath", "-3"));
    private static final MessageCursor NUMBERS = message("", Map.of(
        "id", "9007199254740993", "qty", "20", "n", "3", "total", "60.0", "debt", "-16", "zero", "-0.0", "text", "x"));

    @ParameterizedTest
    @ValueSource(strings = {
        "TAGS = 'new'", "TAGS is not null and TAGS in ('new', 'old')", "TAGS NOT IN ('old')", "KEYS = 'k1 k2'",
        "qty = 20", "20 = qty", "qty = 20.0", "qty = '20'", "qty <> '20.0'", "qty = 020", "(qty) > 3", "qty = (20)",
        "qty BETWEEN 3 AND 100", "qty NOT BETWEEN 21 AND 30", "qty BETWEEN limit AND px", "qty > limit",
        "px > 100", "px < 101 AND px <> 100", "px * qty = 2010", "qty + limit = 29", "qty = limit + 11", "qty % 2 = 0",
        "id = 9007199254740993", "id <> 9007199254740992", "id > 0", "xpath = -3", "xpath < 0",
        "isLive = TRUE", "isLive <> FALSE", "missing IS NULL", "empty = ''", "empty IS NOT NULL",
        "venue = 'Z\u00fcrich''s'", "\"order-id\" = 7", "venue LIKE 'Z_r%'", "venue LIKE '%ich%'",
        "venue NOT LIKE '\\%a\\%b\\%c' ESCAPE '\\'",
        "venue CONTAINS 'ich'", "venue startswith 'Z'", "venue ENDSWITH '''s'", "venue NOT CONTAINS 'x'",
        "NOT (missing CONTAINS 'x')", "NOT qty = 1", "NOT qty BETWEEN 1 AND 2 AND NOT NOT px > 1", "NOT qty IS NULL",
        "NOT qty = 20 OR px > 1", "missing = 1 OR qty = 20", "NOT (missing = 1 AND qty = 1)", "TAGS > 1 OR qty = 20",
        "qty = 20 -- a comment", "TRUE"})
    void shouldAccept(final String sql) throws Exception
    {
        assertTrue(new SqlFilter(sql).accepts(ORDER));
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "TAGS = 'NEW'", "tags = 'new'", "qty > 20", "qty < limit", "px = 100", "venue CONTAINS ''",
        "missing = 1", "missing <> 1", "NOT (missing = 1)", "missing NOT IN ('a')", "missing NOT BETWEEN 1 AND 2",
        "missing NOT CONTAINS 'x'", "missing NOT LIKE 'x'", "NOT (missing = 1 OR qty = 1)",
        "TAGS > 1", "TAGS <> 1", "NOT (TAGS > 1)", "empty = 0", "qty * 'x' = 1", "NOT qty = 20 AND px > 1"})
    void shouldLeaveOut(final String sql) throws Exception
    {
        assertFalse(new SqlFilter(sql).accepts(ORDER));
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "missing = absent", "text = missing", "'x' = missing", "1 = missing", "1 = text", "qty = missing + 1",
        "missing + 1 = absent + 1", "qty / 0 > 1", "zero / 0 > 1", "qty % 0 = 0", "qty * 'x' = 1", "text = qty * n"})
    void shouldLeaveOutAnUnknownComparisonAndItsNegations(final String sql) throws Exception
    {
        for (final String form : List.of(sql, "NOT " + sql, sql.replace("=", "<>")))
        {
            assertFalse(new SqlFilter(form).accepts(NUMBERS), form);
        }
        assertTrue(new SqlFilter(sql + " OR qty = 20").accepts(NUMBERS));
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "id % 16 = 1", "debt % 16 = 0", "id - 1 = 9007199254740992", "qty < 65536 * 65536", "id * id > id",
        "qty < 18446744073709551616", "qty < 99999999999999999999L", "zero = 0", "NOT zero < 0", "-zero = 0",
        "total = qty * n", "n * qty = total", "qty / 8 = 2.5", "-n * 2 BETWEEN -6 AND -6"})
    void shouldComputeWith64BitsOrDoubles(final String sql) throws Exception
    {
        assertTrue(new SqlFilter(sql).accepts(NUMBERS));
    }

    /** BETWEEN evaluates its value twice, so each level would double the time for a message. */
    @Test
    void shouldRefuseNestedRanges()
    {
        refusal("(".repeat(40) + "a" + " BETWEEN 1 AND 2 OR FALSE) + 1".repeat(40) + " = 1", ErrorCode.FILTER_INVALID);
        refusal("(".repeat(5) + "a" + " BETWEEN 1 AND 2) + 1".repeat(5) + " = 1", ErrorCode.FILTER_INVALID);
    }

    @Test
    void shouldKeepNothingOfThePreviousMessage() throws Exception
    {
        final SqlFilter filter = new SqlFilter("qty > 1 OR TAGS = 'new'");

        assertTrue(filter.accepts(ORDER));
        assertFalse(filter.accepts(message("", Map.of())));
        assertTrue(filter.accepts(message("", Map.of("TAGS", "new"))));
        assertFalse(filter.accepts(message("", Map.of("TAGS", "old", "qty", "1e-3"))));
    }

    @Test
    void shouldFindNoPropertiesInARegionThatIsNotWellFormed() throws Exception
    {
        final SqlFilter filter = new SqlFilter("a IS NULL AND KEYS = 'k'");
        final MessageCursor message = message("k", new TreeMap<>(Map.of("a", "1", "b", "2")));
        assertFalse(filter.accepts(message));

        for (final int length : new int[]{0, 2, 0xFFFF})
        {
            // The length of the last value.
            ((UnsafeBuffer)message.buffer()).putShort(message.view().bodyOffset() - 3, (short)length, LITTLE_ENDIAN);
            assertTrue(filter.accepts(message));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        qty == 1                | syntax error at column 6, near "= 1"
        qty = 1 px = 2          | syntax error at column 9, near "px = 2"
        (qty = 1                | syntax error at column 9, the end
        qty = 1) AND a = 1      | syntax error at column 8, near ") AND a = 1"
        qty IN (1)              | syntax error at column 9, near "1)"
        XPATH '/a'              | syntax error at column 7, near "'/a'"
        qty != 1                | inequality is written <> at column 5, near "!= 1"
        qty ! 1                 | unknown character or unclosed quote at column 5, near "! 1"
        a = 'x                  | unknown character or unclosed quote at column 5, near "'x"
        a = "x"                 | text needs single quotes at column 5, near ""x""
        TagA OR TagB            | a name without a comparison at column 1, near "TagA OR TagB"
        a > 'x'                 | an operator does not take this kind of value at column 5, near "'x'"
        a = NULL                | an operator does not take this kind of value at column 5, near "NULL"
        a + 1                   | a value in the place of a condition ends at column 6, the end
        b = 1 OR (a > 1) = TRUE | a condition in the place of a value at column 10, near "(a > 1) = TRUE"
        +(a = b OR c = d)       | a condition in the place of a value at column 1, near "+(a = b OR c = d)"
        (a = 1 OR) AND b = 1    | syntax error at column 10, near ") AND b = 1"
        """)
    void shouldNameThePositionOfAnError(final String sql, final String explanation)
    {
        assertEquals(explanation, refusal(sql, ErrorCode.FILTER_INVALID));
    }

    @Test
    void shouldNameTheLineOfAnError()
    {
        assertEquals(
            "syntax error at line 2, column 6, near \"AND\"", refusal("a = 1\n\tAND AND", ErrorCode.FILTER_INVALID));
    }

    @Test
    void shouldNameTheLimitThatIsExceeded()
    {
        assertLimit("nested 100 deep", "(".repeat(10_000) + "a = 1" + ")".repeat(10_000));
        assertLimit("nested 100 deep", ("TRUE AND " + "NOT ".repeat(14) + "(").repeat(90));
        assertLimit("16 operators", "a" + " BETWEEN 1 AND 2".repeat(1_000));
        assertLimit("16 operators", "NOT ".repeat(4_000) + "a = 1");
        assertLimit("16 operators", "a = " + "1 + ".repeat(4_000) + "1");
        assertLimit("one % before its end", "a LIKE '%a%a%a%a%a%a%a%a%b'");
        assertLimit("256 times _", "a LIKE '" + "_".repeat(16_000) + "'");
        assertLimit("256 characters", "a LIKE '%" + "a".repeat(200) + "' OR a CONTAINS '" + "a".repeat(100) + "'");
    }

    @Test
    void shouldEvaluateTheLargestFiltersWithinTheLimits() throws Exception
    {
        final String list = IntStream.range(0, 2_000).mapToObj((i) -> "'" + i + "'").collect(Collectors.joining(","));
        final String nested = "(".repeat(80) + "qty" + " + 0".repeat(15) + " = 20" + " AND TRUE)".repeat(80);
        final String negated = ("TRUE AND " + "NOT ".repeat(10) + "(").repeat(9) + "qty = 20" + ")".repeat(9);

        for (final String sql : List.of("qty IN (" + list + ")", "a=1 OR ".repeat(2_000) + "qty=20", nested, negated))
        {
            assertTrue(new SqlFilter(sql).accepts(ORDER));
        }
        assertTrue(new SqlFilter("a LIKE '" + "a_".repeat(256) + "'")
            .accepts(message("", Map.of("a", "a".repeat(512)))));
        assertFalse(new SqlFilter("a LIKE '%" + "a".repeat(250) + "b%'")
            .accepts(message("", Map.of("a", "a".repeat(32_000)))));
    }

    @Test
    void shouldCompileOrRefuseAnyText()
    {
        final String[] words = ("a b 1 2.5 0x 99999999999999999999 'x' '%' '' ' \"a\" ( ( ) ) , = = <> > + - * NOT " +
            "AND OR BETWEEN IN IS NULL LIKE ESCAPE TRUE CONTAINS XQUERY /* -- \n \u20ac").split(" ");
        final SplittableRandom random = new SplittableRandom(1);
        final MessageCursor message = message("", Map.of("a", "1", "b", "x"));
        int compiledCount = 0;
        for (int i = 0; i < 20_000; i++)
        {
            final String sql = random.ints(random.nextInt(8), 0, words.length)
                .mapToObj((index) -> words[index]).collect(Collectors.joining(" "));
            try
            {
                new SqlFilter(sql).accepts(message);
                compiledCount++;
            }
            catch (final InvalidFilterException ex)
            {
                assertTrue(ex.getMessage().contains(" column "), sql);
            }
        }
        assertTrue(compiledCount > 50);
    }

    /** In parentheses a condition gets no pretest. */
    @Test
    void shouldRejectInAPretestOnlyWhatTheLibraryLeavesOut() throws Exception
    {
        final String[] constants = ("0 -0 5 -5 05 5.0 5.5 -5.5 1e1 5L 0x5 9007199254740993 9223372036854775807 " +
            "-9223372036854775807 99999999999999999999 '5' '' 'x' '\u00fc' 'it''s' TRUE b").split(" ");
        final String[] forms = {
            "a = %s", "a <> %s", "a < %s", "a <= %s", "a > %s", "\"a\" >= %s", "a between %s and %s", "a IN (%s, %s)",
            "a NOT BETWEEN %s AND %s", "a NOT IN (%s)", "NOT a = %s", "a > %s - 1", "a = %s OR b = %s",
            "b = %s AND a > %s", "a = %s AND b = 1 OR a < %s", "b BETWEEN 1 AND %s AND a = %s"};
        final List<MessageCursor> messages = Stream.of(("|0|-0|-0.0|5|+5|05|-5|4|6|5.0|5.5|-5.5|10|1e1|1e999|-|x|5x|" +
            "true|\u00fc|it's|9007199254740992|9007199254740993|9007199254740994|9223372036854775807|" +
            "-9223372036854775808|99999999999999999999").split("\\|"))
            .map((value) -> message("", Map.of("a", value, "b", "5"))).collect(Collectors.toList());
        messages.add(message("", Map.of()));

        final SplittableRandom random = new SplittableRandom(1);
        int passedCount = 0;
        for (int i = 0; i < 5_000; i++)
        {
            final String sql = String.format(forms[i % forms.length],
                random.ints(2, 0, constants.length).mapToObj((index) -> constants[index]).toArray());
            try
            {
                final SqlFilter filter = new SqlFilter(sql);
                final List<MessageCursor> passed = messages.stream().filter(filter::accepts).toList();
                assertEquals(messages.stream().filter(new SqlFilter("(" + sql + ")")::accepts).toList(), passed, sql);
                passedCount += passed.size();
            }
            catch (final InvalidFilterException ex)
            {
                assertEquals(ErrorCode.FILTER_INVALID, ex.code());
            }
        }
        assertTrue(passedCount > 5_000);
    }

    private static void assertLimit(final String limit, final String sql)
    {
        final String explanation = refusal(sql, ErrorCode.FILTER_TOO_COMPLEX);
        assertTrue(explanation.contains(limit), explanation);
    }

    private static String refusal(final String sql, final ErrorCode code)
    {
        final InvalidFilterException refusal = assertThrows(InvalidFilterException.class, () -> new SqlFilter(sql));
        assertEquals(code, refusal.code(), refusal.getMessage());
        return refusal.getMessage();
    }

    private static MessageCursor message(final String keys, final Map<String, String> properties)
    {
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[keys.length() + PropertiesCodec.MAX_LENGTH]);
        final int keysLength = payload.putStringWithoutLengthAscii(0, keys);
        final int length = keysLength + PropertiesCodec.encode(properties, payload, keysLength);
        final UnsafeBuffer record = new UnsafeBuffer(new byte[RecordLayout.recordLength(length)]);
        final RecordHeaderEncoder header = new RecordHeaderEncoder();
        header.wrap(record);
        header.moveTo(0, record.capacity() - RecordLayout.HEADER_LENGTH - length, 0);
        header.type(RecordType.MESSAGE).bornDelayAndLengths(0, keysLength, length - keysLength);
        header.publish(record.capacity(), 0, 0);
        record.putBytes(RecordLayout.HEADER_LENGTH, payload, 0, length);
        return new MessageCursor().wrap(record, 0, 0);
    }
}
