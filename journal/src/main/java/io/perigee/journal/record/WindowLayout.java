package io.perigee.journal.record;

/**
 * The fields in the header of the tail window that other processes read. The header follows the pages of the window.
 * The fields are valid while their broker runs; recovery does not use them. A change of this layout takes a version of
 * {@link RecordFormat}.
 * <pre>
 *  1024  epoch     i64  names a start of a broker; the next one stores 0 here before it erases the window
 *  1032  reserved  i64  raised before the appender overwrites the positions below this one less the window's length
 *  1152  visible   i64  end of the records that consumers may read; these are never cut
 * </pre>
 * A reader copies records below {@code visible}. The copy is valid if afterwards the epoch is unchanged, and its start
 * is at most a length before {@code reserved}.
 */
public final class WindowLayout
{
    /** Length of the header in bytes. */
    public static final int HEADER_LENGTH = 4096;
    public static final int EPOCH_OFFSET = 1024;
    public static final int RESERVED_OFFSET = 1032;
    /** In another cache line, because it changes often. */
    public static final int VISIBLE_OFFSET = 1152;

    private WindowLayout()
    {
    }
}
