package io.perigee.common.filter;

/**
 * Languages of subscription expressions.
 */
public final class ExpressionType
{
    /** Tags, separated by {@code ||}; {@code *} for all. */
    public static final String TAG = "TAG";
    /** A condition on the properties, in the SQL of 1992. */
    public static final String SQL92 = "SQL92";

    private ExpressionType()
    {
    }

    /**
     * Whether an expression type is {@link #TAG}. Null and the empty string also count as that type.
     *
     * @param type to look at, may be null.
     * @return true for tags.
     */
    public static boolean isTagType(final String type)
    {
        return null == type || type.isEmpty() || TAG.equals(type);
    }
}
