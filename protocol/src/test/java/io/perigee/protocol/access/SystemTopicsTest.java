package io.perigee.protocol.access;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class SystemTopicsTest
{
    @Test
    void shouldGiveEachBrokerItsOwnTopicForWarmUps()
    {
        final List<String> brokers = List.of("a_b", "a.b", "a:b", "a".repeat(126) + "1", "a".repeat(126) + "2");

        final Set<String> topics = brokers.stream().map(SystemTopics::warmUp).collect(Collectors.toSet());

        assertEquals(brokers.size(), topics.size());
        assertTrue(topics.contains("%WARM_UP%a_b"));
        topics.forEach((topic) -> assertTrue(topic.matches("[%\\w-]{1,127}"), topic));
    }
}
