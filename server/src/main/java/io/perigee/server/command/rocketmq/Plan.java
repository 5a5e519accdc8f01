package io.perigee.server.command.rocketmq;

import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.Failures;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.Table;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;

/** The entries of an import, and the changes that they need. Nothing changes before {@link #apply}. */
public final class Plan
{
    private static final Set<ErrorCode> UNANSWERED = Set.of(
        ErrorCode.BROKER_UNREACHABLE, ErrorCode.NO_BROKER, ErrorCode.NOT_MASTER, ErrorCode.NOT_LEADER,
        ErrorCode.OUTCOME_UNKNOWN, ErrorCode.INTERRUPTED);

    private final Table entries = new Table("ACTION", "KIND", "NAME", "BROKER", "DETAIL");
    private final List<Change> changes = new ArrayList<>();
    private final List<String> conflicts = new ArrayList<>();
    private final List<Entry> exceededLimits = new ArrayList<>();
    private final Omissions omissions;
    private int changeCount;

    // The broker is null for files and their contents.
    record Entry(String kind, String name, String broker, String detail)
    {
        @Override
        public String toString()
        {
            return kind + " " + name + (null == broker ? "" : " at broker " + broker);
        }
    }

    private record Change(Entry entry, Runnable action, Runnable undo)
    {
    }

    public Plan(final Omissions omissions)
    {
        this.omissions = omissions;
    }

    public String text()
    {
        return entries + omissions.text();
    }

    public String summary(final boolean isApplied)
    {
        final String count = changeCount + (1 == changeCount ? " change" : " changes");

        return 0 == changeCount ? "There is nothing to change." :
            isApplied ? "Made " + count + "." : "Nothing was changed. Add --apply to make " + count + ".";
    }

    public String json(final boolean isApplied)
    {
        final JsonText json = new JsonText().beginObject().field("applied", isApplied).field("changes", changeCount);
        entries.addTo(json.name("plan"));

        return omissions.table().addTo(json.name("omissions")).endObject().toString();
    }

    public boolean hasConflicts()
    {
        return !conflicts.isEmpty() || !exceededLimits.isEmpty();
    }

    /** @throws CommandException if an entry exists with other contents, or a limit is too low. */
    public void checkConflicts()
    {
        if (!conflicts.isEmpty())
        {
            throw new CommandException(ErrorCode.CONFIGURATION_INVALID,
                conflicts.get(0) + (1 == conflicts.size() ? "" : " (the first of " + conflicts.size() + " conflicts)") +
                "; nothing was changed",
                "Make both sides agree, or remove the entry from one. For a file, choose another directory with " +
                "--out. Resume a drained broker first.");
        }
        if (!exceededLimits.isEmpty())
        {
            final Entry first = exceededLimits.get(0);
            throw new CommandException(ErrorCode.LIMIT_REACHED, "the " + first + " " + first.detail +
                "; nothing was changed", "Raise that setting, or remove topics or queues from the export.");
        }
    }

    /**
     * Make all changes. If one fails, the earlier ones are undone.
     *
     * @param proceeds gets the percentage of the steps done, before each. False stops without undoing them, since the
     *                 time after a signal is limited.
     * @return false if it was stopped.
     */
    public boolean apply(final IntPredicate proceeds)
    {
        final Deque<Change> done = new ArrayDeque<>();
        for (final Change change : changes)
        {
            if (!proceeds.test(100 * done.size() / changes.size()))
            {
                return false;
            }

            try
            {
                change.action.run();
                done.push(change);
            }
            catch (final PerigeeException | CommandException ex)
            {
                final CommandException failure = Failures.translate(ex);
                final Set<String> left = undo(done);
                if (UNANSWERED.contains(failure.code()))
                {
                    left.add(change.entry.toString());
                }
                throw new CommandException(failure.code(),
                    change.entry + " failed: " + failure.getMessage() + "; the import was undone" +
                    (left.isEmpty() ? "" : ", but these can remain: " + String.join(", ", left)),
                    failure.hint() + " Then repeat the import.", ex);
            }
        }

        return true;
    }

    /** List an entry that needs no change of its own. */
    void show(final String action, final Entry entry)
    {
        entries.row(action, entry.kind, entry.name, entry.broker, entry.detail);
    }

    void change(final String verb, final Entry entry, final Runnable action, final Runnable undo)
    {
        show(verb, entry);
        changeCount++;
        addStep(entry, action, undo);
    }

    /** Add a change without a line in the plan, for an entry that takes several. */
    void addStep(final Entry entry, final Runnable action, final Runnable undo)
    {
        changes.add(new Change(entry, action, undo));
    }

    void conflict(final Entry entry, final String present)
    {
        entries.row("conflict", entry.kind, entry.name, entry.broker, entry.detail + "; exists with " + present);
        conflicts.add(entry + " exists with " + present);
    }

    void exceed(final Entry limit)
    {
        show("conflict", limit);
        exceededLimits.add(limit);
    }

    /** Returns the entries that are left. A silent broker costs only one timeout. */
    private static Set<String> undo(final Deque<Change> done)
    {
        final Set<String> left = new TreeSet<>();
        final Set<String> silent = new HashSet<>();
        for (final Change change : done)
        {
            left.add(change.entry.toString());
            try
            {
                if (!silent.contains(change.entry.broker))
                {
                    change.undo.run();
                    left.remove(change.entry.toString());
                }
            }
            catch (final PerigeeException | CommandException ex)
            {
                if (UNANSWERED.contains(Failures.translate(ex).code()))
                {
                    silent.add(change.entry.broker);
                }
            }
        }

        return left;
    }
}
