package io.perigee.server.command.rocketmq;

import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PlanTest
{
    private final Plan plan = new Plan(new Omissions());
    private final List<String> undone = new ArrayList<>();

    @Test
    void shouldUndoAtTheOtherBrokersAndNameWhatASilentOneKeeps()
    {
        final Runnable timeout = () ->
        {
            throw new PerigeeException(ErrorCode.BROKER_UNREACHABLE, "");
        };
        add("a", "b1", () -> {}, () -> undone.add("a at b1"));
        add("a", "b2", () -> {}, () -> undone.add("a at b2"));
        add("b", "b2", () -> {}, timeout);
        add("c", "b2", timeout, timeout);

        final String message = assertThrows(CommandException.class, () -> plan.apply((percent) -> true)).getMessage();

        assertEquals(List.of("a at b1"), undone);
        assertTrue(message.endsWith(": topic a at broker b2, topic b at broker b2, topic c at broker b2"), message);
    }

    @Test
    void shouldStopBetweenTwoChanges()
    {
        final List<String> done = new ArrayList<>();
        List.of("a", "b").forEach((topic) -> add(topic, "b1", () -> done.add(topic), () -> done.remove(topic)));

        assertFalse(plan.apply((percent) -> percent < 50));
        assertEquals(List.of("a"), done);
    }

    private void add(final String topic, final String broker, final Runnable action, final Runnable undo)
    {
        plan.change("create", new Plan.Entry("topic", topic, broker, ""), action, undo);
    }
}
