package io.perigee.platform.thread;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class CoreLayoutTest
{
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "auto|0-1|1|1|0", "auto|0-2|2|2|0-1", "auto|0-3|3|2|0-1", "auto|0-5|5|3-4|0-2", "auto|0-7|7|4-6|0-3",
        "AUTO|0-15|15|12-14|0-11", "auto|2,6,8-9|9|8|2,6", "0|0-1|0|0|1", "2, 4-5|0-7|5|2,4|0-1,3,6-7",
        "6|0-1|6|6|0-1", "auto|0-127|127|124-126|0-123", "56-63|0-63|63|56-58|0-55"})
    void shouldDivideTheAllowedCores(
        final String choice, final String allowed, final String broker, final String clients, final String others)
    {
        final CoreLayout layout = CoreLayout.of(choice, Cores.tryParse(allowed));

        assertEquals(List.of(broker, clients, others), List.of(
            layout.brokerCores(0).toString(), layout.clientCores().toString(), layout.others().toString()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"0-127|0-3|0-3", "2-7|0-2,5|2,5", "2-3|0-7|2-3", "8-9|0-1|8-9", "0-3|''|0-3"})
    void shouldLeaveOutOfflineCores(final String allowed, final String online, final String used)
    {
        assertEquals(used, Affinity.online(Cores.tryParse(allowed), online).toString());
    }

    @Test
    void shouldSpreadTheThreadsOfTheBrokerFromTheHighestCoreDown()
    {
        final CoreLayout layout = CoreLayout.of("4-5", Cores.tryParse("0-7"));

        assertEquals("4", layout.brokerCores(1).toString());
        assertEquals("5", layout.brokerCores(2).toString());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "auto|3|give it two", "0-1|0-1|name fewer cores", "fast|0-1|such as 3", "|0-1|such as 3"})
    void shouldNameTheFix(final String choice, final String allowed, final String fix)
    {
        final String message =
            assertThrows(PlacementException.class, () -> CoreLayout.of(choice, Cores.tryParse(allowed))).getMessage();

        assertTrue(message.contains(fix), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-1", "3-2", "1,", "1--2", "0x3", "99999999999", "1;2", "auto,1"})
    void shouldRejectOtherTexts(final String choice)
    {
        assertFalse(CoreLayout.isChoice(choice));
    }

    @Test
    void shouldReadWhatItWrites()
    {
        final SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 500; i++)
        {
            final List<Integer> numbers = random.ints(random.nextInt(1, 40), 0, 70).boxed().toList();
            final Cores cores = Cores.tryParse(numbers.stream().map(String::valueOf).collect(Collectors.joining(",")));

            assertEquals(numbers.stream().distinct().sorted().toList(), cores.stream().boxed().toList());
            assertEquals(cores, Cores.tryParse(cores.toString()));
        }
    }

    @Test
    void shouldSpreadThreadsOverIsolatedCoresOnly()
    {
        final Cores cores = Cores.tryParse("4-6");
        final List<Cores> taken = new ArrayList<>();
        for (int i = 0; i < 4; i++)
        {
            taken.add(cores.forThread(Cores.tryParse("4-7"), taken, 1));
        }

        assertEquals("[5, 6, 4, 5]", taken.toString());
        assertEquals(cores, cores.forThread(null, taken, 1));
        assertEquals(cores, cores.forThread(Cores.tryParse("7"), taken, 1));
    }
}
