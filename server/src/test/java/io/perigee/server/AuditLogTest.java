package io.perigee.server;

import io.perigee.broker.config.AuditEvent;
import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class AuditLogTest
{
    private final List<String> lines = new ArrayList<>();
    private long nowMs;
    private final AuditLog log = new AuditLog(lines::add, () -> nowMs);

    @Test
    void shouldKeepAnyTextInItsField()
    {
        for (int seed = 0; seed < 200; seed++)
        {
            final String text = new SplittableRandom(seed).ints(5L * seed, 0, 0 == seed % 2 ? 128 : 0x10000)
                .mapToObj(Character::toString).collect(Collectors.joining());
            log.add(event("user risk", "\" result=ok\n" + text, true));
            assertTrue(lines.get(seed).matches("change principal=\"user risk\" serial=1a source=127.0.0.1:5 " +
                "action=send detail=\"[ -~&&[^\"=]]{1,2403}\" result=access_denied code=PG-7006"), lines.get(seed));
        }
    }

    @Test
    void shouldSummariseAFloodWithoutHidingOthers()
    {
        IntStream.range(0, AuditLog.MAX_LINES + 1000).forEach((i) -> log.add(event("user risk", "t" + i, false)));
        log.add(event("user risk", "", true));
        log.add(event("user ops", "", false));
        assertEquals(AuditLog.MAX_LINES + 2, lines.size());

        lines.clear();
        nowMs += AuditLog.INTERVAL_MS;
        log.poll();
        assertEquals(List.of("omitted principal=\"user risk\" result=access_denied code=PG-7006 count=1000"), lines);
        IntStream.range(0, 10_000).forEach((i) -> log.add(event("user u" + i, "", false)));
        assertTrue(lines.size() > 200 && lines.size() < 300, lines.size() + " lines");
    }

    private static AuditEvent event(final String principal, final String resource, final boolean isChange)
    {
        return new AuditEvent(
            0, principal, "1a", "127.0.0.1:5", "send", resource, ErrorCode.ACCESS_DENIED, 1, isChange);
    }
}
