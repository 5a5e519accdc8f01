package io.perigee.server.terminal;

import java.util.List;

/**
 * Finds the name that was probably meant.
 */
public final class SimilarNames
{
    private static final int MAX_DISTANCE = 2;

    private SimilarNames()
    {
    }

    /** The candidate with the fewest changed characters, or null if none is close. */
    public static String closest(final String name, final List<String> candidates)
    {
        String closest = null;
        int closestDistance = MAX_DISTANCE + 1;
        for (final String candidate : candidates)
        {
            final int distance = Math.abs(name.length() - candidate.length()) > MAX_DISTANCE ?
                Integer.MAX_VALUE : distance(name, candidate);
            if (distance < closestDistance)
            {
                closest = candidate;
                closestDistance = distance;
            }
        }

        return closest;
    }

    /** How many characters must be added, removed or replaced. */
    private static int distance(final String left, final String right)
    {
        int[] previous = new int[right.length() + 1];
        for (int j = 0; j < previous.length; j++)
        {
            previous[j] = j;
        }

        for (int i = 1; i <= left.length(); i++)
        {
            final int[] current = new int[right.length() + 1];
            current[0] = i;
            for (int j = 1; j <= right.length(); j++)
            {
                final int replaced = previous[j - 1] + (left.charAt(i - 1) == right.charAt(j - 1) ? 0 : 1);
                current[j] = Math.min(replaced, 1 + Math.min(previous[j], current[j - 1]));
            }
            previous = current;
        }

        return previous[right.length()];
    }
}
