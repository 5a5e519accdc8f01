package io.perigee.nameserver;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PlacementsTest
{
    private static final int SEEDS = 300;

    @Test
    void shouldEndWithTheSamePlacementsInAnyOrder()
    {
        for (int seed = 0; seed < SEEDS; seed++)
        {
            final Random random = new Random(seed);
            final List<Placement> all = placements(random, 40);
            final Placements first = new Placements();
            all.forEach(first::merge);
            Collections.shuffle(all, random);
            final Placements second = new Placements();
            all.forEach(second::merge);

            assertEquals(Set.copyOf(first.all()), Set.copyOf(second.all()), "seed " + seed);
        }
    }

    @Test
    void shouldCopyAllPlacementsInPagesWhileTheyChange()
    {
        for (int seed = 0; seed < SEEDS; seed++)
        {
            final Random random = new Random(seed);
            final Placements source = new Placements();
            final Placements copy = new Placements();
            long version = 0;
            for (int round = 0; round < 10 || version < source.version(); round++)
            {
                placements(random, round < 10 ? 8 : 0).forEach(source::merge);
                final int room = random.nextInt(150);
                final Placements.Page page = source.pageAfter(version, room);
                assertTrue(Placement.encode(page.placements()).length <= room, "seed " + seed);
                page.placements().forEach(copy::merge);
                version = page.version();
            }

            assertEquals(Set.copyOf(source.all()), Set.copyOf(copy.all()), "seed " + seed);
        }
    }

    @Test
    void shouldDecodeOnlyValidPlacements()
    {
        for (int seed = 0; seed < SEEDS; seed++)
        {
            final Random random = new Random(seed);
            final List<Placement> placements = placements(random, 3);
            final byte[] bytes = Placement.encode(placements);
            assertEquals(placements, Placement.decode(bytes), "seed " + seed);
            assertNull(Placement.decode(Arrays.copyOf(bytes, bytes.length - 1)), "seed " + seed);

            bytes[random.nextInt(bytes.length)] = (byte)random.nextInt();
            final List<Placement> changed = Placement.decode(bytes);
            if (null != changed)
            {
                assertEquals(changed, Placement.decode(Placement.encode(changed)), "seed " + seed);
            }
        }
    }

    private static List<Placement> placements(final Random random, final int count)
    {
        return new ArrayList<>(Stream.generate(() ->
        {
            final String topic = random.nextInt(5) == 0 ? "" : "t" + random.nextInt(4);
            final int queueCount = random.nextInt(3);
            return new Placement("b" + random.nextInt(3), topic, (long)random.nextInt(3) << 32 | random.nextInt(3),
                random.nextInt(2), queueCount, queueCount, topic.isEmpty() ? "c" : "");
        }).limit(count).toList());
    }
}
