package io.perigee.protocol.access;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PolicyTest
{
    private static final Policy POLICY = new Policy(
        Map.of("risk", new UserRules(
        List.of("prices-*", "orders"), List.of(), List.of("risk"), List.of("old"), false, new Quotas(3, 1 << 20, 0))),
        Quotas.NONE, Set.of("00:0A:1F", "00"));

    @Test
    void shouldKeepTopicsOfGroupsFromRuleForAllTopics()
    {
        final UserRules rules =
            new UserRules(List.of("*", "%DLQ%*"), List.of("*"), List.of("own"), List.of(), false, Quotas.NONE);

        assertFalse(rules.allows(Right.WRITE, "%RETRY%risk"));
        assertFalse(rules.allows(Right.READ, "%RETRY%risk"));
        assertEquals("read = \"%DLQ%*\"", rules.rule(Right.READ, "%DLQ%risk"));
        assertEquals("groups = \"own\"", rules.rule(Right.WRITE, "%RETRY%own"));
    }

    @Test
    void shouldNameTheRuleThatDecides()
    {
        assertEquals(new Policy.Decision(true, "users.risk.read = \"prices-*\""), decide(Right.READ, "prices-eu"));
        assertEquals(new Policy.Decision(true, "users.risk.groups = \"risk\""), decide(Right.READ, "%DLQ%risk"));
        assertEquals(new Policy.Decision(true, "users.risk.manage = \"old\""), decide(Right.MANAGE, "%RETRY%old"));
        assertEquals(
            new Policy.Decision(false, "users.risk.write has no rule for orders"), decide(Right.WRITE, "orders"));
    }

    @Test
    void shouldDenyAllElse()
    {
        Stream.of("order", "orders2", "prices", "", "risk", "%DLQ%risky", "%RETRY%orders", "%DLQ%old", "test%orders")
            .forEach((name) -> assertFalse(decide(Right.READ, name).isAllowed(), name));
        assertFalse(decide(Right.MANAGE, "%DLQ%risk").isAllowed());
        assertFalse(decide(Right.GROUPS, "%DLQ%risk").isAllowed());
        assertFalse(decide(Right.MONITOR, "").isAllowed());
        assertFalse(POLICY.decide(new Principal("c", Principal.Kind.BROKER, "risk"), Right.READ, "orders").isAllowed());
    }

    @Test
    void shouldCheckPatternsAndSerialNumbers()
    {
        assertEquals(Set.of("a1f", "0"), POLICY.revoked());
        for (final String text : List.of("", "a*b", "**", "a b", "x".repeat(128)))
        {
            assertThrows(IllegalArgumentException.class, () -> Policy.serial(text));
            assertThrows(IllegalArgumentException.class,
                () -> new UserRules(List.of(text), List.of(), List.of(), List.of(), false, Quotas.NONE));
        }
    }

    @Test
    void shouldDecodeExactlyOrRefuseAnyBytes()
    {
        assertEquals(POLICY, Policy.decode(POLICY.encode()));
        final SplittableRandom random = new SplittableRandom(1);
        final byte[] valid = POLICY.encode();
        for (int i = 0; i < 5_000; i++)
        {
            final byte[] bytes = Arrays.copyOf(valid, random.nextBoolean() ? valid.length : random.nextInt(1, 200));
            bytes[random.nextInt(bytes.length)] = (byte)random.nextInt();
            try
            {
                assertArrayEquals(bytes, assertDoesNotThrow(new EncodedPolicy(bytes)::decode).encode());
            }
            catch (final IllegalArgumentException ex)
            {
                assertTrue(ex.getMessage().matches("\\P{C}+; \\P{C}+"), ex.getMessage());
            }
        }
    }

    @Test
    void shouldFindEachUserAndSerialNumberInTheBytes()
    {
        final Map<String, UserRules> users = new HashMap<>();
        new SplittableRandom(2).ints(300, 0, 1000).mapToObj(Integer::toHexString).forEach((name) ->
            users.put(name, new UserRules(List.of(name, "*"), List.of(), List.of(), List.of(), true, Quotas.NONE)));
        final EncodedPolicy encoded = new EncodedPolicy(new Policy(users, Quotas.NONE, users.keySet()).encode());

        for (int i = 0; i < 1000; i++)
        {
            final String name = Integer.toHexString(i);
            assertEquals(users.get(name), encoded.rules(name), name);
            assertEquals(users.containsKey(name), encoded.hasUser(name), name);
            assertEquals(users.containsKey(name), encoded.isRevoked(name), name);
        }
    }

    private static Policy.Decision decide(final Right right, final String name)
    {
        return POLICY.decide("risk", right, name);
    }
}
