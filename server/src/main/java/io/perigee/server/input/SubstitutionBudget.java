package io.perigee.server.input;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Estimates the length of HOCON with its substitutions resolved, before the library takes that memory: thirty lines
 * that each double a value fill any heap.
 */
final class SubstitutionBudget
{
    private static final int MAX_LENGTH = 1024 * 1024;
    /** Added for each copy of a value, so that empty ones count. */
    private static final int VALUE_LENGTH = 100;
    /** Each reference of a key to its earlier value multiplies the length by at most the cube root of 3, on average. */
    private static final double SELF_REFERENCE_FACTOR = 1.45;
    private static final Pattern REFERENCE = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|\\$\\{\\??([^}]*+)}");

    /** The unresolved text of each value, by its key with a point at the end. */
    private final TreeMap<String, String> values = new TreeMap<>();
    private final Set<String> resolving = new HashSet<>();
    private final TextFile file;

    private SubstitutionBudget(final TextFile file)
    {
        this.file = file;
    }

    /** @throws ConfigException if the resolved values would be too long. */
    static void check(final TextFile file, final ConfigObject root)
    {
        final SubstitutionBudget budget = new SubstitutionBudget(file);
        budget.collect("", root);
        double length = 0;
        for (final String key : budget.values.keySet())
        {
            length = budget.checked(length + budget.lengthOf(key));
        }
    }

    private void collect(final String key, final ConfigValue value)
    {
        if (value instanceof ConfigObject object && hasFields(object))
        {
            object.forEach((name, field) -> collect(key + name + ".", field));
        }
        else
        {
            values.merge(key, value.render(ConfigRenderOptions.concise()), String::concat);
        }
    }

    /** An object that is merged with a substitution has no fields yet. */
    private static boolean hasFields(final ConfigObject object)
    {
        try
        {
            return !object.isEmpty();
        }
        catch (final ConfigException.NotResolved ignore)
        {
            return false;
        }
    }

    private double lengthOf(final String key)
    {
        resolving.add(key);
        if (resolving.size() > ParseBudget.MAX_DEPTH)
        {
            throw new ParseBudget.Exceeded(file, "has substitutions that are nested too deeply");
        }

        double length = VALUE_LENGTH + key.length() + values.get(key).length();
        double factor = 1;
        for (final String name : references(key))
        {
            length += System.getenv().getOrDefault(name, "").length();
            for (final String target : targets(name + "."))
            {
                if (resolving.contains(target))
                {
                    factor *= SELF_REFERENCE_FACTOR;
                }
                else
                {
                    length = checked(length + lengthOf(target));
                }
            }
        }
        resolving.remove(key);

        return checked(length * factor);
    }

    private List<String> references(final String key)
    {
        return REFERENCE.matcher(values.get(key)).results().filter((match) -> null != match.group(1))
            .map((match) -> match.group(1).replace("\"", "")).toList();
    }

    /** The keys below and above a path. A path in an included file also applies without the prefix of the include. */
    private List<String> targets(final String path)
    {
        final List<String> keys = new ArrayList<>();
        for (String rest = path; keys.isEmpty() && !rest.isEmpty(); rest = rest.substring(rest.indexOf('.') + 1))
        {
            keys.addAll(values.subMap(rest, rest + Character.MAX_VALUE).keySet());
            final String above = values.lowerKey(rest);
            if (null != above && rest.startsWith(above))
            {
                keys.add(above);
            }
        }

        return keys;
    }

    private double checked(final double length)
    {
        if (length > MAX_LENGTH)
        {
            throw new ParseBudget.Exceeded(
                file, "has values and substitutions that can expand to more than " + MAX_LENGTH + " characters");
        }
        return length;
    }
}
