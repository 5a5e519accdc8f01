package io.perigee.platform.thread;

import io.perigee.settings.Setting;
import io.perigee.settings.Settings;

/**
 * The setting of placement. It applies to a whole process, so it is read from the system properties only.
 */
public final class PlacementSettings extends Settings<PlacementSettings>
{
    public static final Setting<String> CORES = Setting.text(
        "perigee.cores", CoreLayout.OFF, CoreLayout::isChoice, CoreLayout.CHOICES,
        "Cores for the hot threads, which all other threads keep off: off, auto or a list such as 2-3. Give a broker " +
        "and the clients on its host the same value.");

    private PlacementSettings()
    {
    }

    /** Whether the setting asks for placement. One that is not valid is reported where threads are placed. */
    public static boolean isOn()
    {
        try
        {
            return CORES.isConfigured() && !CoreLayout.isOff(cores());
        }
        catch (final IllegalArgumentException ignore)
        {
            return false;
        }
    }

    /** @throws IllegalArgumentException if the setting is not valid. */
    public static String cores()
    {
        return new PlacementSettings().get(CORES);
    }
}
