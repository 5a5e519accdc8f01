package io.perigee.server.terminal;

/** Takes nested values in the order of their JSON. Its {@code toString()} is the result. */
public interface ValueSink
{
    ValueSink beginObject();

    ValueSink endObject();

    ValueSink beginArray();

    ValueSink endArray();

    ValueSink name(String name);

    /** Appends a number, a boolean, a text, a map, a collection or null. */
    ValueSink value(Object value);

    /** Appends a value that is JSON already. */
    ValueSink raw(String json);

    default ValueSink field(final String name, final Object value)
    {
        return name(name).value(value);
    }

    /** Of the text so far. */
    int length();
}
