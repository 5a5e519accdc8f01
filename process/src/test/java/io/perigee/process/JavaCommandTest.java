package io.perigee.process;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;

import static org.junit.jupiter.api.Assertions.assertEquals;

class JavaCommandTest
{
    @ParameterizedTest
    @CsvSource({
        "JAVA_TOOL_OPTIONS,-XX:+UseG1GC,-XX:-UseG1GC", "JDK_JAVA_OPTIONS,-Xmx1g -XX:+UseZGC,-XX:-UseZGC",
        "_JAVA_OPTIONS,-XX:+UseG1GC,-XX:-UseSerialGC", "JAVA_TOOL_OPTIONS,-XX:+UseSerialGC,''"})
    void shouldLeaveOneCollector(final String variable, final String options, final String added)
    {
        assertEquals(added, String.join(" ",
            JavaCommand.replacedCollectors(List.of("-XX:+UseSerialGC"), Map.of(variable, options))));
    }

    @Test
    void shouldGiveAChildTheCoresOfTheTests()
    {
        assertEquals(Integer.toString(Runtime.getRuntime().availableProcessors()),
            Shell.run(JavaCommand.of(List.of(), Cores.class.getName(), List.of())).lines().reduce("", (a, b) -> b));
    }

    static final class Cores
    {
        public static void main(final String[] args)
        {
            System.out.println(Runtime.getRuntime().availableProcessors());
        }
    }
}
