package io.perigee.server.input;

import com.typesafe.config.ConfigException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

/** A value without quotes is read as it is written, or gets a warning or an error. */
class HoconTextTest
{
    private final List<String> warnings = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(strings = {"000123", "1e5", "1.50", "-0", "0x1F", "99999999999999999999", "007:0080", "0,01", "1+1",
        "10.0.0.1:9876;10.0.0.2:9876", "a:1 b:2", "[::1]:3", "1=a:1, 2=[fe80::1]:2", "truex", "0a+b/c=="})
    void shouldKeepAValueAsItIsWritten(final String value)
    {
        assertEquals(value, read("a = " + value + " # b = 1\nc = 2"));
        assertEquals(value, read("{ a: " + value + "}"));
        assertEquals(List.of(), warnings);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a = x=y#z", "a = http://host", "a = x,y#z", "a = #x\nb = 1", "a =\nb = 1", "a =\nb:1",
        "a =", "a = X=1 run \"b c\"", "a = h:1 b = 2", "; note\na = 1"})
    void shouldRefuseAValueThatWouldChange(final String text)
    {
        assertThrows(ConfigException.class, () -> read(text));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        a = x#y                         | line 1 of f has # within a value
        a =\\nx#y                      | line 2 of f has # within a value
        a = [x//y\\n]                   | line 1 of f has // within a value
        a = 1, b { c = [1] }\\nb.c = 2  | line 2 of f sets b.c again
        b { c {} }, a = 1\\n\\n"a" = 2  | line 3 of f sets a again
        """)
    void shouldWarnOfWhatIsDropped(final String text, final String warning)
    {
        read(text.replace("\\n", "\n"));
        assertEquals(List.of(warning), warnings.stream().map((each) -> each.split(",")[0]).toList());
    }

    private String read(final String text)
    {
        return HoconFile.text(new HoconFile(List.of(), warnings::add).parse(new TextFile(Path.of("f"), text)).get("a"));
    }
}
