package io.perigee.client.internal.classic.hook;

import io.perigee.client.internal.shared.thread.ClientRuntime;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Hooks in the order of their registration. Immutable, so that a later hook gets no second call without the first.
 *
 * @param <H>   the kind of the hooks.
 * @param hooks to call.
 * @param names of the hooks, for the log.
 */
record HookList<H>(List<H> hooks, List<String> names)
{
    private static final System.Logger LOGGER = System.getLogger("io.perigee.client");

    HookList()
    {
        this(List.of(), List.of());
    }

    HookList<H> with(final H hook, final String name)
    {
        final HookList<H> longer = new HookList<>(new ArrayList<>(hooks), new ArrayList<>(names));
        longer.hooks.add(Objects.requireNonNull(hook));
        longer.names.add(name);
        return longer;
    }

    /** Throws nothing. */
    void forEach(final Consumer<H> call)
    {
        for (int i = 0; i < hooks.size(); i++)
        {
            try
            {
                call.accept(hooks.get(i));
            }
            catch (final Throwable ex)
            {
                ClientRuntime.current().onListenerFailure(ex);
                LOGGER.log(System.Logger.Level.WARNING, "the hook " + names.get(i) + " threw", ex);
            }
        }
    }
}
