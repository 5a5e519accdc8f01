package io.perigee.protocol;

/**
 * Version of the protocol. Peers of the same major version understand each other.
 */
public final class ProtocolVersion
{
    /** Changes when older peers are no longer compatible. */
    public static final int MAJOR = 1;
    /** Changes when fields or frames are added that older peers may ignore. */
    public static final int MINOR = 0;
    /** Version of this build. */
    public static final int CURRENT = MAJOR << 16 | MINOR;

    private ProtocolVersion()
    {
    }

    /**
     * Whether a peer of this version is compatible.
     *
     * @param version from a Connect frame.
     * @return true if the major versions are equal.
     */
    public static boolean isSupported(final int version)
    {
        return MAJOR == version >>> 16;
    }

    /**
     * The version as text.
     *
     * @param version to print.
     * @return major and minor, with a dot between them.
     */
    public static String toString(final int version)
    {
        return (version >>> 16) + "." + (version & 0xFFFF);
    }
}
