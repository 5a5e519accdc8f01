package io.perigee.gateway.remoting;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A parsed JSON object. Numbers and booleans are kept as text, because clients disagree about the types of fields.
 */
public final class JsonObject implements Fields
{
    /** Strings, objects and lists. */
    private final Map<String, Object> values;

    JsonObject(final Map<String, Object> values)
    {
        this.values = values;
    }

    @Override
    public String text(final String name, final String defaultValue)
    {
        return values.get(name) instanceof final String text ? text : defaultValue;
    }

    /**
     * Empty if it is missing.
     */
    public JsonObject object(final String name)
    {
        return values.get(name) instanceof final JsonObject object ? object : new JsonObject(new HashMap<>());
    }

    /**
     * The objects of an array; none if it is missing.
     */
    public List<JsonObject> objects(final String name)
    {
        return values.get(name) instanceof final List<?> list ?
            list.stream().filter(JsonObject.class::isInstance).map(JsonObject.class::cast).toList() : List.of();
    }

    /**
     * The integers of an array; none if it is missing.
     */
    public List<Long> longValues(final String name)
    {
        try
        {
            return values.get(name) instanceof final List<?> list ?
                list.stream().map((item) -> Long.valueOf(String.valueOf(item))).toList() : List.of();
        }
        catch (final NumberFormatException ex)
        {
            throw Refusal.invalid(name + " is not a list of integers");
        }
    }

    public boolean isEmpty()
    {
        return values.isEmpty();
    }
}
