package io.perigee.server.command;

import io.perigee.journal.inspect.InspectionListener;
import io.perigee.server.terminal.ProgressLines;
import io.perigee.server.terminal.Sizes;
import io.perigee.server.terminal.Terminal;

/**
 * Prints the progress of a long inspection on standard error, and stops it after a signal.
 */
final class InspectionProgress implements InspectionListener
{
    private static final int PERCENT = 100;

    private final Terminal terminal;
    private final String verb;
    private final ProgressLines lines;

    InspectionProgress(final Terminal terminal, final String verb)
    {
        this.terminal = terminal;
        this.verb = verb;
        lines = new ProgressLines(terminal);
    }

    @Override
    public boolean onProgress(final long checkedBytes, final long totalBytes)
    {
        lines.printIfDue(() -> verb + " " + Sizes.text(checkedBytes) + " of " + Sizes.text(totalBytes) +
            " (" + checkedBytes * PERCENT / Math.max(1, totalBytes) + " %)");
        return !terminal.shutdownSignal().isRequested();
    }
}
