package io.perigee.perf.scenario;

import io.perigee.process.RunException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.lang.reflect.Method;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A part of a peer that takes settings in the peer's own names. A workload has them as {@code peer.PART.NAME}, and they
 * replace the rig's values.
 */
public enum PeerPart
{
    SERVER, PRODUCER, CONSUMER, DRIVER, ARCHIVE, CONSENSUS;

    public static final String PREFIX = "peer.";

    /** The start of this part's keys. */
    public String prefix()
    {
        return PREFIX + name().toLowerCase(Locale.ROOT) + ".";
    }

    /** The values by their names, without the prefix. */
    public Map<String, String> of(final LoadSettings settings)
    {
        final Map<String, String> values = new LinkedHashMap<>();
        settings.get(LoadKey.PEER_SETTINGS).lines().filter((line) -> line.startsWith(prefix()))
            .map((line) -> line.substring(prefix().length()).split("=", 2))
            .forEach((pair) -> values.put(pair[0], pair[1]));
        return values;
    }

    /** The lines of a file of settings. */
    public List<String> lines(final LoadSettings settings)
    {
        return of(settings).entrySet().stream().map((entry) -> entry.getKey() + "=" + entry.getValue()).toList();
    }

    /**
     * Call {@code name(value)} or {@code setName(value)} of a client or context for each setting, and return it.
     *
     * @throws RunException if it lacks such a method, or refuses the value.
     */
    public <T> T applyTo(final T target, final LoadSettings settings)
    {
        of(settings).forEach((name, value) ->
        {
            final Method setter = Stream.of(target.getClass().getMethods()).filter((it) -> isSetter(it, name))
                .findFirst().orElseThrow(() -> unknown(name, "a setter of " + target.getClass().getName()));
            try
            {
                setter.invoke(target, JsonMapper.shared().convertValue(value, setter.getParameterTypes()[0]));
            }
            catch (final JacksonException | IllegalArgumentException | ReflectiveOperationException ex)
            {
                throw new RunException(prefix() + name + " does not take '" + value + "': write a valid " +
                    setter.getParameterTypes()[0].getSimpleName() + ", without a unit", ex);
            }
        });
        return target;
    }

    /** @param known describes the names that the peer has. */
    public RunException unknown(final String name, final String known)
    {
        return new RunException(prefix() + name + " is unknown to the peer: name " + known);
    }

    private static boolean isSetter(final Method method, final String name)
    {
        return Stream.of(name, "set" + name).anyMatch(method.getName()::equalsIgnoreCase) &&
            1 == method.getParameterCount() && Stream.of(method.getParameterTypes())
            .allMatch((type) -> type.isPrimitive() || type.isEnum() || String.class == type);
    }
}
