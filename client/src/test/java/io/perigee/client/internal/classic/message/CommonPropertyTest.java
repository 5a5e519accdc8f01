package io.perigee.client.internal.classic.message;

import io.perigee.common.message.Message;
import io.perigee.common.message.MessageAccessor;
import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

class CommonPropertyTest
{
    @Test
    void shouldAgreeWithAccessByName()
    {
        for (int seed = 0; seed < 300; seed++)
        {
            final Random random = new Random(seed);
            final Map<String, String> expected = new HashMap<>();
            final Message message = new Message();
            for (int i = 0; i < 40; i++)
            {
                final CommonProperty property = CommonProperty.values()[random.nextInt(CommonProperty.values().length)];
                final String value = 0 == random.nextInt(100) ? null : "v" + i;
                final int way = random.nextInt(3);
                final String name = 2 == way ? "own" + random.nextInt(12) : new String(property.key().toCharArray());
                expected.put(name, value);
                if (0 == way)
                {
                    property.put(message, value);
                }
                else
                {
                    MessageAccessor.putProperty(message, name, value);
                }
                assertEquals(expected.get(property.key()), property.of(message), "seed " + seed);
                assertEquals(value, message.getProperty(name), "seed " + seed);
            }
            assertEquals(expected, message.getProperties(), "seed " + seed);
        }
    }

    @Test
    void shouldAskASubclass()
    {
        final Message message = new Message()
        {
            private static final long serialVersionUID = 1L;

            @Override
            public String getProperty(final String name)
            {
                return "own " + name;
            }
        };

        assertEquals("own TAGS", message.getTags());
        assertFalse(CommonProperty.arePlain(message));
    }
}
