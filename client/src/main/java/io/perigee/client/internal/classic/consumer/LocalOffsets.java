package io.perigee.client.internal.classic.consumer;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscriber;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.classic.consumer.dispatch.QueueWindow;
import io.perigee.client.internal.shared.testing.ClientObserver;
import io.perigee.client.internal.shared.thread.ClientRuntime;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.SystemTopics;
import org.agrona.CloseHelper;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import java.util.zip.CRC32;

import static io.perigee.client.internal.shared.SharedDefaults.OFFSETS_DIRECTORY_PROPERTY;

/**
 * The offsets of a broadcasting consumer, in a file that no other consumer uses. The name of its directory starts
 * with the address of the host, which can change: a consumer without a file takes over that of another address.
 */
final class LocalOffsets implements AutoCloseable
{
    private static final System.Logger LOGGER = System.getLogger("io.perigee.client");
    private static final String HEADER = "perigee offsets 1\n";
    private static final String CHECKSUM = "crc32 ";
    /** Directories in use in this process: closing a second channel of a lock file would release its POSIX lock. */
    private static final Set<Path> LOCKED = ConcurrentHashMap.newKeySet();

    private final Map<MessageQueue, TopicPosition> rows = new ConcurrentHashMap<>();
    /** Topics that the file had at the start. Later rows do not count: brokers are connected one after the other. */
    private final Set<String> loadedTopics = new HashSet<>();
    private final String group;
    private final Path file;
    private final FileChannel lock;
    private String stored = "";
    private volatile boolean isChanged;

    /** Without a file. */
    private LocalOffsets(final String group)
    {
        this.group = group;
        file = null;
        lock = null;
    }

    private LocalOffsets(final String group, final Path directory, final FileChannel lock) throws MQClientException
    {
        this.group = group;
        this.file = directory.resolve("offsets");
        this.lock = lock;
        load();
        LOCKED.add(directory);
    }

    /**
     * Read the offsets of a consumer, and keep others from using them.
     *
     * @throws MQClientException if another consumer has the same client id and group, the directory cannot be used,
     *                           or the file is damaged.
     */
    static synchronized LocalOffsets open(final ClientContext context, final String clientId, final String group)
        throws MQClientException
    {
        if (SystemTopics.WARM_UP_PREFIX.equals(group))
        {
            return new LocalOffsets(group);
        }

        final String root = ClientObserver.ALL.stream().map((observer) -> observer.directory(context))
            .filter(Objects::nonNull).findFirst().map(Path::toString).orElse(System.getProperty(
            OFFSETS_DIRECTORY_PROPERTY, Path.of(System.getProperty("user.home"), ".perigee_offsets").toString()));
        FileChannel lock = null;
        try
        {
            final Path directory = Files.createDirectories(
                Path.of(root).resolve(clientId.replace('/', '_')).resolve(group)).toRealPath();
            lock = LOCKED.contains(directory) ? null : FileChannel.open(
                directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            if (null != lock && null != lock.tryLock())
            {
                final LocalOffsets offsets = new LocalOffsets(group, directory, lock);
                ClientRuntime.current().onKill(context.nanoClock(), offsets::unlock);
                return offsets;
            }
        }
        catch (final OverlappingFileLockException ignored)
        {
            // By a consumer of another class loader.
        }
        catch (final MQClientException ex)
        {
            CloseHelper.quietClose(lock);
            throw ex;
        }
        catch (final IOException | InvalidPathException ex)
        {
            CloseHelper.quietClose(lock);
            throw new MQClientException("the offsets of group " + group + " cannot be stored below " + root +
                ": " + ex + ". Set another directory: -D" + OFFSETS_DIRECTORY_PROPERTY + "=DIRECTORY", ex);
        }
        CloseHelper.quietClose(lock);
        throw new MQClientException("group " + group + " already has a broadcasting consumer with the client id " +
            clientId + " on this host: give each a name of its own with setInstanceName()", null);
    }

    /**
     * Let a subscriber continue in a queue where this consumer was. A new queue of a known topic is read from its first
     * message; in a new topic the subscriber keeps its own start.
     */
    void resume(final Subscriber subscriber, final MessageQueue queue)
    {
        final TopicPosition row = rows.get(queue);
        if (null != row || loadedTopics.contains(queue.getTopic()))
        {
            (null == row ? TopicPosition.of(0) : row).seek(subscriber, queue);
        }
    }

    /**
     * Enter that the messages before an offset are consumed.
     *
     * @param subscriber that has read them.
     * @return false if it does not read the queue any more.
     */
    boolean put(final Subscriber subscriber, final QueueWindow window, final long queueOffset)
    {
        final TopicPosition read = TopicPosition.of(subscriber, window, queueOffset);
        if (null != read)
        {
            rows.put(window.queue(), read);
            isChanged = true;
        }
        return null != read;
    }

    /** Offset of the next message to consume; negative if there is none. */
    long offset(final MessageQueue queue)
    {
        final TopicPosition row = rows.get(queue);
        return null == row ? QueueWindow.UNKNOWN : row.position().queueOffset();
    }

    /** Whether {@link #store()} has something to do. */
    boolean isChanged()
    {
        return isChanged;
    }

    /** Replace the file, if offsets have changed. Waits for the disk; has no effect after the end. */
    synchronized void store()
    {
        isChanged = false;
        final String text = encode(rows);
        if (text.equals(stored) || !isLocked())
        {
            return;
        }
        final Path temporary = file.resolveSibling("offsets.tmp");
        try (FileOutputStream output = new FileOutputStream(temporary.toFile()))
        {
            output.write(text.getBytes(StandardCharsets.UTF_8));
            output.getFD().sync();
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
            stored = text;
        }
        catch (final IOException ex)
        {
            isChanged = true;
            LOGGER.log(System.Logger.Level.WARNING, "the offsets of group " + group + " were not stored in " + file +
                ", so that messages come again after a restart: " + ex);
        }
    }

    @Override
    public synchronized void close()
    {
        store();
        unlock();
    }

    private boolean isLocked()
    {
        return null != lock && lock.isOpen();
    }

    private synchronized void unlock()
    {
        if (isLocked())
        {
            CloseHelper.quietClose(lock);
            LOCKED.remove(file.getParent());
        }
    }

    private void load() throws MQClientException
    {
        final Path source = Files.exists(file) ? file : fileOfOtherAddress();
        if (null == source)
        {
            LOGGER.log(System.Logger.Level.INFO, "group " + group + " has no offsets in " + file +
                " yet, and starts as a new group");
            return;
        }
        try
        {
            final String text = Files.readString(source);
            rows.putAll(decode(text));
            rows.keySet().forEach((queue) -> loadedTopics.add(queue.getTopic()));
            // The other file stays: it may be that of a stopped consumer on a host with the same home directory.
            isChanged = !source.equals(file);
            stored = isChanged ? "" : text;
            if (isChanged)
            {
                LOGGER.log(System.Logger.Level.INFO, "group " + group + " continues at the offsets in " + source +
                    ", which its instance has stored under another address");
            }
        }
        catch (final IOException | IllegalArgumentException ex)
        {
            throw new MQClientException("the offsets of group " + group + " in " + source + " cannot be read (" +
                ex.getMessage() + "). Restore that file, or delete it to start as a new group: with " +
                "CONSUME_FROM_FIRST_OFFSET no message is skipped",
                new PerigeeException(ErrorCode.FILE_UNREADABLE, source.toString(), ex));
        }
    }

    /** The latest file of this group and instance name that no running consumer uses; null if there is none. */
    private Path fileOfOtherAddress()
    {
        final Path client = file.getParent().getParent();
        try (Stream<Path> clients = Files.list(client.getParent()))
        {
            return clients.filter((other) -> !other.equals(client) && instance(other).equals(instance(client)))
                .map((other) -> other.resolve(group).resolve(file.getFileName()))
                .filter((other) -> Files.isRegularFile(other) && !isInUse(other.getParent()))
                .max(Comparator.comparingLong((other) -> other.toFile().lastModified()))
                .orElse(null);
        }
        catch (final IOException | UncheckedIOException ex)
        {
            LOGGER.log(System.Logger.Level.WARNING, "looking for offsets of group " + group + ": " + ex);
            return null;
        }
    }

    /** The client id after the address. */
    private static String instance(final Path client)
    {
        final String clientId = client.getFileName().toString();
        return clientId.substring(Math.max(0, clientId.indexOf('@')));
    }

    private static boolean isInUse(final Path directory)
    {
        if (LOCKED.contains(directory))
        {
            return true;
        }
        try (FileChannel channel = FileChannel.open(directory.resolve("lock"), StandardOpenOption.READ))
        {
            return null == channel.tryLock(0, Long.MAX_VALUE, true);
        }
        catch (final NoSuchFileException ex)
        {
            return false;
        }
        catch (final IOException | OverlappingFileLockException ex)
        {
            return true;
        }
    }

    private static String encode(final Map<MessageQueue, TopicPosition> rows)
    {
        final StringBuilder text = new StringBuilder(HEADER);
        new TreeMap<>(rows).forEach((queue, row) -> text
            .append(queue.getTopic()).append(' ').append(queue.getBrokerName()).append(' ').append(queue.getQueueId())
            .append(' ').append(row.topicId()).append(' ').append(row.position().queueOffset())
            .append(' ').append(row.position().logId()).append(' ').append(row.position().term()).append('\n'));
        return text + checksum(text.toString());
    }

    private static Map<MessageQueue, TopicPosition> decode(final String text)
    {
        final int end = text.lastIndexOf(CHECKSUM);
        if (!text.startsWith(HEADER) || end < 0 || !text.substring(end).equals(checksum(text.substring(0, end))))
        {
            throw new IllegalArgumentException("its checksum does not match");
        }
        final Map<MessageQueue, TopicPosition> rows = new TreeMap<>();
        text.substring(HEADER.length(), end).lines().forEach((line) ->
        {
            final String[] fields = line.split(" ");
            rows.put(new MessageQueue(fields[0], fields[1], Integer.parseInt(fields[2])),
                new TopicPosition(Integer.parseInt(fields[3]), new Subscriber.Position(
                Long.parseLong(fields[4]), Long.parseLong(fields[5]), Long.parseLong(fields[6]))));
        });
        return rows;
    }

    private static String checksum(final String text)
    {
        final CRC32 crc = new CRC32();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return CHECKSUM + Long.toHexString(crc.getValue()) + '\n';
    }
}
