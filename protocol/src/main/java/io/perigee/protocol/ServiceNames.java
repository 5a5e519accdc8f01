package io.perigee.protocol;

import org.agrona.DirectBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The topics and the group of a service, which are ordinary ones. Instances write them, and monitoring reads them.
 *
 * @param service its name, with which all others start.
 */
public record ServiceNames(String service)
{
    /** Of the progress topic: one message for each step. */
    public static final int PROGRESS_QUEUE = 0;
    /** Of the progress topic: one message for each complete snapshot. */
    public static final int MANIFEST_QUEUE = 1;
    public static final int PROGRESS_QUEUE_COUNT = 2;
    /** The body of a message in the queue of the manifests that makes the broker skip the missed inputs. */
    public static final String SKIP_REQUEST = "skip";

    /** In the body of a manifest: the position of its bookmark. */
    private static final int POSITION_OFFSET = 2 * Long.BYTES;
    private static final String PROGRESS = "%progress";
    private static final String INSTANCES = "%instances";

    /** The service that has this progress topic; null for another topic. */
    public static ServiceNames ofTopic(final String topic, final int queueCount)
    {
        return topic.endsWith(PROGRESS) && queueCount >= PROGRESS_QUEUE_COUNT ?
            new ServiceNames(topic.substring(0, topic.length() - PROGRESS.length())) : null;
    }

    /** The service that has this group of instances; null for another group. */
    public static ServiceNames ofGroup(final String group)
    {
        return group.endsWith(INSTANCES) ?
            new ServiceNames(group.substring(0, group.length() - INSTANCES.length())) : null;
    }

    public static boolean isSkipRequest(final DirectBuffer buffer, final int offset, final int length)
    {
        return SKIP_REQUEST.length() == length &&
            SKIP_REQUEST.equals(buffer.getStringWithoutLengthAscii(offset, length));
    }

    /** The position from which a restart reads the log, given the body of a manifest; -1 if that is too short. */
    public static long snapshotPosition(final DirectBuffer buffer, final int offset, final int length)
    {
        return length < POSITION_OFFSET + Long.BYTES ? -1 : buffer.getLong(offset + POSITION_OFFSET, LITTLE_ENDIAN);
    }

    public String progress()
    {
        return service + PROGRESS;
    }

    /** Has the chunks of the snapshots. */
    public String snapshots()
    {
        return service + "%snapshots";
    }

    /** Has the inputs that only advance the time. */
    public String ticks()
    {
        return service + "%ticks";
    }

    /** The group of the instances that are ready. */
    public String instances()
    {
        return service + INSTANCES;
    }

    /** The command that gives up the inputs that the service has missed. */
    public String skipCommand()
    {
        return "perigee groups skip " + instances() + " --topic " + progress();
    }
}
