package io.perigee.server;

import io.perigee.process.Shell;
import io.perigee.settings.ShellWord;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;

class ShellWordTest
{
    @Test
    void shouldLeaveAnOrdinaryPathAsItIs()
    {
        assertEquals("/var/lib/perigee-0.4/d\u00e4t_a", ShellWord.of("/var/lib/perigee-0.4/d\u00e4t_a"));
    }

    @Test
    void shouldReachACommandAsOneUnchangedArgument()
    {
        final SplittableRandom random = new SplittableRandom(1);
        final List<String> words = Stream.concat(Stream.of("My Data/it's", "~", "a\nb", "$HOME"), Stream.generate(
            () -> random.ints(6, ' ', '~' + 1).mapToObj(Character::toString).collect(Collectors.joining())).limit(200))
            .toList();

        assertEquals(words.stream().map((word) -> "[" + word + "]").collect(Collectors.joining()), Shell.run(List.of(
            "sh", "-c", "printf '[%s]' " + words.stream().map(ShellWord::of).collect(Collectors.joining(" ")))));
    }
}
