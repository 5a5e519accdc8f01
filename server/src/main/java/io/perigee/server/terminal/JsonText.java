package io.perigee.server.terminal;

import java.util.Collection;
import java.util.Map;

/**
 * Writes JSON. Commands start faster without a library.
 */
public final class JsonText implements ValueSink
{
    private final StringBuilder text = new StringBuilder(256);
    private boolean isFirst = true;

    @Override
    public JsonText beginObject()
    {
        return begin('{');
    }

    @Override
    public JsonText endObject()
    {
        return end('}');
    }

    @Override
    public JsonText beginArray()
    {
        return begin('[');
    }

    @Override
    public JsonText endArray()
    {
        return end(']');
    }

    @Override
    public JsonText name(final String name)
    {
        separate();
        quote(name);
        text.append(':');
        isFirst = true;
        return this;
    }

    /** Fractions have three digits. */
    @Override
    public JsonText value(final Object value)
    {
        if (value instanceof Map)
        {
            beginObject();
            ((Map<?, ?>)value).forEach((name, entry) -> field(name.toString(), entry));
            return endObject();
        }
        if (value instanceof Collection)
        {
            beginArray();
            ((Collection<?>)value).forEach(this::value);
            return endArray();
        }

        separate();
        if (value instanceof Double && Double.isFinite((double)value))
        {
            text.append(Math.rint((double)value * 1000) / 1000);
        }
        else if (null == value || value instanceof Double)
        {
            text.append("null");
        }
        else if (value instanceof Number || value instanceof Boolean)
        {
            text.append(value);
        }
        else
        {
            quote(value.toString());
        }
        return this;
    }

    @Override
    public JsonText raw(final String json)
    {
        separate();
        text.append(json);
        return this;
    }

    @Override
    public JsonText field(final String name, final Object value)
    {
        return name(name).value(value);
    }

    @Override
    public int length()
    {
        return text.length();
    }

    @Override
    public String toString()
    {
        return text.toString();
    }

    private JsonText begin(final char bracket)
    {
        separate();
        text.append(bracket);
        isFirst = true;
        return this;
    }

    private JsonText end(final char bracket)
    {
        text.append(bracket);
        isFirst = false;
        return this;
    }

    private void separate()
    {
        if (!isFirst)
        {
            text.append(',');
        }
        isFirst = false;
    }

    private void quote(final String value)
    {
        int plain = 0;
        while (plain < value.length() && isPlain(value.charAt(plain)))
        {
            plain++;
        }

        text.append('"').append(value.substring(0, plain));
        for (int i = plain; i < value.length(); i++)
        {
            final char c = value.charAt(i);
            switch (c)
            {
                case '"' -> text.append("\\\"");
                case '\\' -> text.append("\\\\");
                case '\n' -> text.append("\\n");
                case '\r' -> text.append("\\r");
                case '\t' -> text.append("\\t");
                default ->
                {
                    if (Character.isISOControl(c))
                    {
                        text.append(String.format("\\u%04x", (int)c));
                    }
                    else
                    {
                        text.append(c);
                    }
                }
            }
        }
        text.append('"');
    }

    private static boolean isPlain(final char c)
    {
        return c >= ' ' && c <= '~' && '"' != c && '\\' != c;
    }
}
