package io.perigee.perf.compare;

import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.LoadStep;

/**
 * A system under a load. Rows with the same instance share its runs.
 *
 * @param settings   without rate and window.
 * @param isBaseline whether the jars of the earlier version run it.
 * @param ownWindow  that replaces the window of each row; 0 for none.
 */
public record Side(LoadSettings settings, boolean isBaseline, int ownWindow)
{
    LoadStep adapt(final LoadStep step)
    {
        return 0 == ownWindow ? step : new LoadStep(step.rate(), ownWindow);
    }

    public String title()
    {
        if (isBaseline || null == settings.get(LoadKey.PEER))
        {
            return isBaseline ? "baseline" : "Perigee";
        }

        return switch (settings.get(LoadKey.PEER))
        {
            case ARCHIVE -> "Archive";
            case CLUSTER -> settings.has(LoadKey.MERGED) ? "Cluster, merged" : "Cluster";
            default -> settings.get(LoadKey.PEER).title();
        };
    }
}
