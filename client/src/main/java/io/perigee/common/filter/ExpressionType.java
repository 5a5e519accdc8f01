package io.perigee.common.filter;

/**
 * Languages of subscription expressions.
 */
public final class ExpressionType
{
    /** Tags, separated by {@code ||}; {@code *} for all. */
    public static final String TAG = "TAG";
    /** The subscription expression is an SQL-92 condition on the message's properties. */
    public static final String SQL92 = "SQL92";

    private ExpressionType()
    {
    }

    /**
     * Whether an expression type is {@link #TAG}. Null and the empty string also count as that type.
     *
     * @param type the expression type to test; may be null.
     * @return true if the type means filtering by tags.
     */
    public static boolean isTagType(final String type)
    {
        return null == type || type.isEmpty() || TAG.equals(type);
    }
}
