package io.perigee.perf.compare;

import io.perigee.perf.scenario.LoadFlag;
import io.perigee.perf.scenario.LoadSettings;

/**
 * A system under a load. Rows with the same instance share its runs.
 *
 * @param settings   without rate and window.
 * @param isBaseline whether the jars of the earlier version run it.
 */
public record Side(LoadSettings settings, boolean isBaseline)
{
    public String title()
    {
        if (isBaseline || null == settings.peer())
        {
            return isBaseline ? "baseline" : "Perigee";
        }

        return switch (settings.peer())
        {
            case ARCHIVE -> "Archive";
            case CLUSTER -> settings.has(LoadFlag.MERGED) ? "Cluster, merged" : "Cluster";
            default -> settings.peer().title();
        };
    }
}
