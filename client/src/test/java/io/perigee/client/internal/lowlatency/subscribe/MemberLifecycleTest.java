package io.perigee.client.internal.lowlatency.subscribe;

import io.perigee.client.internal.lowlatency.subscribe.MemberLifecycle.State;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.function.Consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class MemberLifecycleTest
{
    /** An empty cell is an illegal transition. */
    @ParameterizedTest
    @CsvSource(useHeadersInDisplayName = true, textBlock = """
        state,        joined,    all read, left, session ended
        NEW,          ACQUIRING,         ,     , NEW
        ACQUIRING,             , SETTLED ,     , DISCONNECTED
        SETTLED,               , SETTLED , LEFT, DISCONNECTED
        DISCONNECTED, ACQUIRING,         ,     , DISCONNECTED
        LEFT,                  , LEFT    ,     , LEFT
        """)
    void shouldAllowOnlyTheDocumentedTransitions(
        final State state, final State joined, final State allRead, final State left, final State sessionEnded)
    {
        assertTransition(state, MemberLifecycle::onJoined, joined);
        assertTransition(state, MemberLifecycle::onAllRead, allRead);
        assertTransition(state, MemberLifecycle::onLeft, left);
        assertTransition(state, MemberLifecycle::onSessionEnded, sessionEnded);
    }

    @ParameterizedTest
    @CsvSource({"NEW, false", "ACQUIRING, false", "SETTLED, true", "DISCONNECTED, false", "LEFT, true"})
    void shouldStaySettledWhileItLeaves(final State state, final boolean isSettled)
    {
        assertEquals(isSettled, in(state).isSettled());
    }

    private static void assertTransition(final State state, final Consumer<MemberLifecycle> event, final State next)
    {
        final MemberLifecycle lifecycle = in(state);
        if (null == next)
        {
            assertThrows(IllegalStateException.class, () -> event.accept(lifecycle));
            assertEquals(state, lifecycle.state());
        }
        else
        {
            event.accept(lifecycle);
            assertEquals(next, lifecycle.state());
        }
    }

    private static MemberLifecycle in(final State state)
    {
        final MemberLifecycle lifecycle = new MemberLifecycle();
        final List<Runnable> events = switch (state)
        {
            case NEW -> List.of();
            case ACQUIRING -> List.of(lifecycle::onJoined);
            case SETTLED -> List.of(lifecycle::onJoined, lifecycle::onAllRead);
            case DISCONNECTED -> List.of(lifecycle::onJoined, lifecycle::onSessionEnded);
            case LEFT -> List.of(lifecycle::onJoined, lifecycle::onAllRead, lifecycle::onLeft);
        };
        events.forEach(Runnable::run);
        assertEquals(state, lifecycle.state());
        return lifecycle;
    }
}
