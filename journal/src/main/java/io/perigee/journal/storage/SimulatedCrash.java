package io.perigee.journal.storage;

import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Chooses the pages and names that survive a crash, and counts them.
 */
final class SimulatedCrash
{
    private static final int SECTOR_LENGTH = 512;
    private static final int PAGE_LENGTH = SimulatedNode.PAGE_LENGTH;
    private static final int STYLES = 4;
    private static final int STYLE_ALL_OLD = 0;
    private static final int STYLE_ALL_NEW = 1;

    private RandomGenerator random;
    private int style;
    private long oldPages;
    private long newPages;
    private long tornPages;
    private long earlierPages;
    private long keptEntries;
    private long lostEntries;

    /** Every other crash keeps all pages or none. */
    void begin(final RandomGenerator newRandom)
    {
        random = newRandom;
        style = random.nextInt(STYLES);
    }

    /** Whether a name exists after the crash that was created or deleted, but not forced. */
    boolean keepsEntry(final boolean isCreated)
    {
        final boolean isKept = random.nextBoolean();
        if (isKept)
        {
            keptEntries++;
        }
        else if (isCreated)
        {
            lostEntries++;
        }
        return isKept;
    }

    SimulatedNode survivorOf(final SimulatedNode node)
    {
        final int length = survivingLength(node);
        final byte[] image = new byte[length];
        for (int position = 0; position < length; position += PAGE_LENGTH)
        {
            final int pageLength = Math.min(PAGE_LENGTH, length - position);
            final List<byte[]> versions = node.versions(position);
            final byte[] page = 1 == versions.size() ? versions.get(0) : survivingPage(versions);
            System.arraycopy(page, 0, image, position, pageLength);
        }
        return node.survivor(image);
    }

    long tornPages()
    {
        return tornPages;
    }

    @Override
    public String toString()
    {
        return "pages old " + oldPages + ", new " + newPages + ", torn " + tornPages + ", of any age " + earlierPages +
            "; names kept " + keptEntries + ", lost " + lostEntries;
    }

    private int survivingLength(final SimulatedNode node)
    {
        final int gain = node.length() - node.durableLength();
        if (gain <= 0 || STYLE_ALL_NEW == style)
        {
            return node.length();
        }
        return STYLE_ALL_OLD == style ? node.durableLength() :
            Math.min(node.length(), node.durableLength() + random.nextInt(gain / PAGE_LENGTH + 2) * PAGE_LENGTH);
    }

    private byte[] survivingPage(final List<byte[]> versions)
    {
        final int last = versions.size() - 1;
        final int choice = random.nextInt(STYLES);
        if (STYLE_ALL_OLD == style || STYLE_ALL_NEW != style && 0 == choice)
        {
            oldPages++;
            return versions.get(0);
        }
        if (STYLE_ALL_NEW == style || 1 == choice)
        {
            newPages++;
            return versions.get(last);
        }
        if (2 == choice)
        {
            tornPages++;
            final int version = random.nextInt(last);
            return torn(versions.get(version), versions.get(random.nextInt(version + 1, last + 1)));
        }
        earlierPages++;
        return versions.get(random.nextInt(last + 1));
    }

    private byte[] torn(final byte[] oldPage, final byte[] newPage)
    {
        final byte[] page = Arrays.copyOf(oldPage, PAGE_LENGTH);
        for (int sector = 0; sector < PAGE_LENGTH; sector += SECTOR_LENGTH)
        {
            if (random.nextBoolean())
            {
                System.arraycopy(newPage, sector, page, sector, SECTOR_LENGTH);
            }
        }
        return page;
    }
}
