package io.perigee.server.command.rocketmq;

import io.perigee.gateway.admin.ImportedSettings;
import io.perigee.server.command.print.PermissionText;
import io.perigee.server.input.TextFile;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The topics and consumer groups of RocketMQ that Perigee can have, by name. */
public final class ImportedMetadata
{
    final Map<String, Topic> topics = new TreeMap<>();
    final Map<String, ImportedSettings.Group> groups = new TreeMap<>();
    /** RocketMQ keeps these groups from consuming some or all topics. */
    final Set<String> disabledGroups = new TreeSet<>();

    record Queues(int readCount, int writeCount, int permission)
    {
        int count()
        {
            return Math.max(readCount, writeCount);
        }

        @Override
        public String toString()
        {
            return (readCount == writeCount ? readCount + (1 == readCount ? " queue, " : " queues, ") :
                readCount + " read and " + writeCount + " write queues, ") + PermissionText.of(permission);
        }
    }

    // isTotal: the queues are those of all brokers together.
    record Topic(Queues queues, boolean isTotal, String messageType)
    {
    }

    public static ImportedMetadata read(final List<Path> exports, final Omissions omissions)
    {
        final ImportedMetadata metadata = new ImportedMetadata();
        exports.forEach((path) ->
            new ExportFile(TextFile.read(path, ExportFile.MAX_LENGTH_BYTES), omissions).addTo(metadata));

        return metadata;
    }

    /** Divide the queues of a whole cluster among some brokers. An only write queue stays one, to keep its order. */
    public ImportedMetadata perBroker(final int brokerCount, final Omissions omissions)
    {
        topics.replaceAll((name, topic) ->
        {
            final int divisor = topic.isTotal ? brokerCount : 1;
            final Queues all = topic.queues;
            if (1 == all.writeCount)
            {
                return new Topic(all, true, topic.messageType);
            }
            if (0 != all.readCount % divisor || 0 != all.writeCount % divisor)
            {
                omissions.add("topic " + name, "The number of queues is rounded up, to be equal at all brokers.");
            }
            final Queues share =
                new Queues((all.readCount - 1) / divisor + 1, (all.writeCount - 1) / divisor + 1, all.permission);

            return new Topic(share, false, topic.messageType);
        });

        return this;
    }
}
