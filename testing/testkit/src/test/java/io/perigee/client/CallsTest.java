package io.perigee.client;

import io.perigee.client.internal.lowlatency.admin.CallSession;
import io.perigee.client.internal.lowlatency.admin.QueueCalls;
import io.perigee.client.internal.lowlatency.admin.TopicCalls;
import io.perigee.client.internal.lowlatency.session.BoundCalls;
import io.perigee.client.internal.lowlatency.session.Call;
import io.perigee.client.internal.lowlatency.session.Calls;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.session.PendingCall;
import io.perigee.client.internal.lowlatency.session.Retry;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageQueryReplyEncoder;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class CallsTest extends ClientFixture
{
    private final CallSession session =
        new CallSession(client().context(), "b0", Connection.MASTER, () -> {}, (ended) -> {});
    private final Calls calls = session.connection().calls();

    @Test
    void shouldRepeatASearchByItsRule()
    {
        for (final Retry rule : Retry.values())
        {
            refuseSearches(1, ErrorCode.INDEX_NOT_READY);
            final PendingCall<?> search = start(QueueCalls.byTime(TOPIC, 0, 0), rule);
            pass(300);
            assertEquals(Retry.NEVER == rule ? ErrorCode.INDEX_NOT_READY : ErrorCode.OK, search.result().status());
        }
    }

    @Test
    void shouldRestartChainsInOrderAndCancelBoundCallsWithTheirSession()
    {
        final List<String> events = new ArrayList<>();
        final BoundCalls<String> bound = calls.bind((name, answer) -> events.add(name + " " + answer.isLatest()));
        pass(100);
        bound.add("twice", calls.requests().topicDescribe("orders", 0));
        bound.add("twice", calls.requests().topicDescribe("orders", 0));
        bound.add("cancelled", calls.requests().topicDescribe("orders", 0));
        bound.cancel("cancelled");
        final PendingCall<?> chain = start(TopicCalls.describe("orders").then((topic) ->
        {
            broker.isSilent = !events.contains("first");
            events.add("first");
            return QueueCalls.range("orders", topic.topicId(), 0);
        }), Retry.NEVER);
        pass(100);
        assertTrue(bound.add("lost", calls.requests().topicDescribe("orders", 0)));
        start(TopicCalls.describe("orders").map((topic) -> events.add("second")), Retry.NEVER);

        cutAll();
        broker.isSilent = false;
        pass(1_000);

        assertEquals(List.of("twice false", "twice true", "first", "first", "second"), events);
        assertTrue(chain.result().isOk() && chain.isRepeated());
        assertFalse(bound.contains("lost"));
    }

    private <T> PendingCall<T> start(final Call<T> call, final Retry rule)
    {
        return calls.start(() -> call, rule, 0, TIMEOUT.toNanos());
    }

    private void refuseSearches(final int count, final ErrorCode code)
    {
        edit(MessageQueryReplyEncoder.TEMPLATE_ID, count,
            (frame) -> new MessageQueryReplyEncoder().wrap(frame, 0).status(code.status()));
    }

    private void pass(final int durationMs)
    {
        passMs(durationMs, () -> session.poll(clock.nanoTime()));
    }
}
