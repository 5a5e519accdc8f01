package io.perigee.broker;

import io.perigee.broker.config.FlushMode;
import io.perigee.protocol.watch.WatchAction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Changes watch lists at random while messages flow, credit runs out, links fill and pulls are cut off. Each key counts
 * its messages, so a reader sees any gap, repetition or stale value.
 */
class WatchChangesTest
{
    private static final int STEPS = 1500;
    private static final List<String> KEYS = IntStream.range(0, 24).mapToObj((i) -> i % 4 + "." + i).toList();
    /** Half of the keys are watched by their prefixes. */
    private static final List<String> PATTERNS = KEYS.stream().map(WatchChangesTest::patternOf).toList();

    private final Map<String, Integer> sent = new HashMap<>();
    /** As far as the broker has delivered them to a reader without a list. */
    private final Map<String, Integer> stored = new HashMap<>();
    private SplittableRandom random;

    @Test
    void shouldBringEachKeyWithoutAGapAndNeverBackwards()
    {
        IntStream.range(0, 6).forEach((seed) -> assertDoesNotThrow(() -> run(seed), "seed " + seed));
    }

    @Test
    @Tag("long")
    void shouldDoSoWithManySeeds()
    {
        IntStream.range(6, 100).forEach((seed) -> assertDoesNotThrow(() -> run(seed), "seed " + seed));
    }

    private void run(final int seed)
    {
        random = new SplittableRandom(seed);
        sent.clear();
        stored.clear();
        try (BrokerFixture fixture = new BrokerFixture(FlushMode.ASYNC))
        {
            final KeyedProducer producer = new KeyedProducer(fixture);
            producer.keepLastValues();
            final WatchClient all = new WatchClient(fixture)
            {
                @Override
                void onMessage(final String key, final String body)
                {
                    stored.put(key, Integer.parseInt(body.strip()));
                }
            }.resume(WatchClient.MUCH_CREDIT);
            final List<Reader> readers = new ArrayList<>();
            for (int step = 0; step < STEPS; step++)
            {
                if (0 == step % 20 && readers.size() < 6)
                {
                    readers.add(new Reader(fixture, 0 == readers.size() % 3));
                }
                send(producer);
                readers.forEach(Reader::step);
                fixture.cycle(20_000);
                all.read(Integer.MAX_VALUE);
            }

            producer.store();
            readers.forEach(Reader::unblock);
            fixture.pass(1_000_000);
            readers.forEach(Reader::finish);
            assertEquals(List.of(), fixture.errors);
        }
    }

    private void send(final KeyedProducer producer)
    {
        for (int i = 0 == random.nextInt(3) ? random.nextInt(8) : 0; i > 0; i--)
        {
            // Some keys are rare, so that their values stay old.
            final String key = KEYS.get(random.nextInt(1 + random.nextInt(KEYS.size())));
            final String padding = 0 == random.nextInt(40) ? KeyedProducer.PADDING : "";
            producer.offer(key + "=" + sent.merge(key, 1, Integer::sum) + padding);
        }
    }

    private static String patternOf(final String key)
    {
        return key.charAt(0) < '2' ? key.charAt(0) + ".>" : key;
    }

    /** One stay of a pattern in a list. */
    private record Watch(int number, Map<String, Integer> storedBefore, Map<String, Integer> received)
    {
    }

    private final class Reader extends WatchClient
    {
        private final Map<String, Watch> watches = new HashMap<>();
        private final Map<String, Integer> removals = new HashMap<>();
        private final int creditInterval = 1 << random.nextInt(8);
        private final int changeInterval = 4 << random.nextInt(6);
        private final int resumeInterval = 16 << random.nextInt(8);

        Reader(final BrokerFixture fixture, final boolean isConflating)
        {
            super(fixture);
            conflates = isConflating;
            isInSnapshot = true;
            change(WatchAction.DEFINE_KEYS, PATTERNS.get(0)).resume(1);
            watches.put(PATTERNS.get(0), new Watch(number, Map.of(), new HashMap<>()));
        }

        void step()
        {
            if (0 == random.nextInt(changeInterval))
            {
                toggle(PATTERNS.get(random.nextInt(PATTERNS.size())));
            }
            if (0 == random.nextInt(creditInterval))
            {
                credit(pullId, receivedBytes + (1 << random.nextInt(16)));
            }
            if (0 == random.nextInt(resumeInterval))
            {
                resume(1);
            }
            link().room(random.nextInt(4));
            read(random.nextInt(4));
        }

        void unblock()
        {
            link().room(Integer.MAX_VALUE);
            credit(pullId, MUCH_CREDIT);
        }

        void finish()
        {
            assertEquals(List.of(), events());
            assertEquals(number, completeNumber);
            KEYS.stream().filter((key) -> watches.containsKey(patternOf(key)))
                .forEach((key) -> assertEquals(sent.get(key), watches.get(patternOf(key)).received.get(key), key));
        }

        @Override
        void onMessage(final String key, final String body)
        {
            final Watch watch = watches.get(patternOf(key));
            if (null == watch || watch.number > startedNumber)
            {
                assertTrue(removals.getOrDefault(patternOf(key), 0) > startedNumber, "an unwanted message travels");
                return;
            }

            final int count = Integer.parseInt(body.strip());
            final Integer last = watch.received.put(key, count);
            assertTrue(count >= watch.storedBefore.getOrDefault(key, 0), "a value is stale");
            assertTrue(null == last || count == last + 1 || (conflates || isInSnapshot) && count > last ||
                conflates && count == last && pullId > 1, () -> key + " goes from " + last + " to " + count);
        }

        @Override
        void onComplete()
        {
            for (final String key : KEYS)
            {
                final Watch watch = watches.get(patternOf(key));
                assertTrue(null == watch || watch.number > completeNumber || !watch.storedBefore.containsKey(key) ||
                    watch.received.containsKey(key), () -> key + " lacks its value; conflated: " + conflates);
            }
        }

        private void toggle(final String pattern)
        {
            if (null == watches.remove(pattern))
            {
                change(WatchAction.ADD, pattern);
                watches.put(pattern, new Watch(number, Map.copyOf(stored), new HashMap<>()));
            }
            else
            {
                change(WatchAction.REMOVE, pattern);
                removals.put(pattern, number);
            }
        }
    }
}
