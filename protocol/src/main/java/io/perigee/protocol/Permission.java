package io.perigee.protocol;

/**
 * What clients may do with a topic: the sum of the bits.
 */
public final class Permission
{
    /** No messages are sent or received. */
    public static final int NONE = 0;
    /** Producers may send. */
    public static final int WRITE = 2;
    /** Consumers may read. */
    public static final int READ = 4;
    /** The permission of a new topic. */
    public static final int READ_WRITE = READ | WRITE;

    private Permission()
    {
    }

    public static boolean isReadable(final int permission)
    {
        return 0 != (permission & READ);
    }

    public static boolean isWritable(final int permission)
    {
        return 0 != (permission & WRITE);
    }

    /**
     * Whether a number is a permission.
     *
     * @param permission from a frame or a file.
     */
    public static boolean isValid(final int permission)
    {
        return permission == (permission & READ_WRITE);
    }
}
