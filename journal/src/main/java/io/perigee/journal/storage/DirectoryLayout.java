package io.perigee.journal.storage;

/**
 * Names in a data directory.
 */
public final class DirectoryLayout
{
    /** File that is locked while the data directory is in use. */
    public static final String LOCK_FILE = "perigee.lock";
    /** File that identifies the log. */
    public static final String IDENTITY_FILE = "identity";
    /** File with the durable position and the start of recovery. */
    public static final String CHECKPOINT_FILE = "checkpoint";
    /** The newest part of the log, which may not be in the segments yet. */
    public static final String WINDOW_FILE = "window";
    /** The ages of the segments, and the retention time in force. */
    public static final String RETENTION_FILE = "retention";
    /** The time of the timers, relative to the monotonic clock of one boot. */
    public static final String CLOCK_FILE = "clock";
    /** Term and vote of a member of a Raft group. */
    public static final String VOTE_FILE = "vote";
    /** Role of a broker that is, or was, a slave. */
    public static final String ROLE_FILE = "role";
    /** The next content of that file. */
    public static final String NEW_ROLE_FILE = "role.tmp";
    /** Directory of the logs that a master had when it was replaced. */
    public static final String ASIDE = "aside";
    /** Directory of the segments of the log. */
    public static final String COMMIT_LOG = "commitlog";
    /** Directory of the consume queues: {@code TOPIC/QUEUE/}. */
    public static final String CONSUME_QUEUES = "consumequeue";
    /** Directory of the key index. */
    public static final String KEY_INDEX = "index";
    /** Directory of the index of the delayed messages. */
    public static final String TIMERS = "timers";
    /** Directory of the snapshots. */
    public static final String SNAPSHOTS = "snapshot";
    /** Directory of the server's own log. */
    public static final String SERVER_LOGS = "logs";
    /** Created by mkfs in the root of a file system, which may be the data directory. */
    public static final String LOST_AND_FOUND = "lost+found";
    /** Marks a backup that is not complete; a data directory with this file is rejected. */
    public static final String UNFINISHED_BACKUP_FILE = "unfinished-backup";
    /** Directory of the new files while an old format is upgraded. */
    public static final String UNFINISHED_UPGRADE = "unfinished-upgrade";

    private DirectoryLayout()
    {
    }
}
