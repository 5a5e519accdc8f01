package io.perigee.client.internal.classic.message;

import io.perigee.common.message.Message;
import io.perigee.common.message.MessageAccessor;
import org.junit.jupiter.api.Test;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;

class CompactPropertiesTest
{
    @Test
    void shouldBehaveAsAHashMap()
    {
        for (int seed = 0; seed < 500; seed++)
        {
            final Random random = new Random(seed);
            final Map<String, String> expected = new HashMap<>();
            final Map<String, String> compact = new CompactProperties();
            for (int i = 0; i < 40; i++)
            {
                // "Aa" and "BB" have one hash code.
                final String name =
                    0 == random.nextInt(100) ? null : (random.nextBoolean() ? "Aa" : "BB") + random.nextInt(9);
                final String value = 0 == random.nextInt(100) ? null : "v" + i;
                assertEquals(expected.containsKey(name), compact.containsKey(name), "seed " + seed);
                assertEquals(expected.get(name), compact.get(name), "seed " + seed);
                final boolean isRemoved = 0 == random.nextInt(100);
                assertEquals(isRemoved ? expected.remove(name) : expected.put(name, value),
                    isRemoved ? compact.remove(name) : compact.put(name, value), "seed " + seed);
                final Map<String, String> visited = new HashMap<>();
                compact.forEach(visited::put);
                assertEquals(expected, visited, "seed " + seed);
            }
            assertEquals(expected, compact, "seed " + seed);
        }
    }

    @Test
    void shouldGiveTheApplicationOneLiveHashMap()
    {
        final Message message = new Message("t", "TagA", new byte[1]);
        final Map<String, String> map = message.getProperties();
        map.put("TAGS", "TagB");
        message.setKeys("k");

        assertSame(HashMap.class, map.getClass());
        assertSame(map, message.getProperties());
        assertEquals("TagB", message.getTags());
        assertEquals(Map.of("TAGS", "TagB", "KEYS", "k", "WAIT", "true"), map);
    }

    @Test
    void shouldSerializeAsOlderVersionsDo() throws Exception
    {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes))
        {
            out.writeObject(new Message("t", "TagA", new byte[1]));
        }
        final Message copy = (Message)new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray())).readObject();

        assertFalse(bytes.toString(StandardCharsets.ISO_8859_1).contains("CompactProperties"));
        assertEquals(Map.of("TAGS", "TagA", "WAIT", "true"), copy.getProperties());
    }

    @Test
    void shouldUseThePropertiesOfASubclass()
    {
        final Map<String, String> own = Map.of("colour", "red");

        assertSame(own, MessageAccessor.properties(new Message()
        {
            private static final long serialVersionUID = 1L;

            @Override
            public Map<String, String> getProperties()
            {
                return own;
            }
        }));
    }
}
