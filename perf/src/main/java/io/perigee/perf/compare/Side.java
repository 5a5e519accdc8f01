package io.perigee.perf.compare;

import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Peer;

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
        return isBaseline ? "baseline" : Peer.ARCHIVE == settings.peer() ? "Archive" : "Perigee";
    }
}
