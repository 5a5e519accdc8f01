package io.perigee.server.command.print;

import io.perigee.journal.record.RecordView;

import java.io.PrintStream;

/** A way to print messages that the user has chosen. */
public interface MessageLayout
{
    /** Print what precedes the first message, also if none follows. */
    default void begin(final PrintStream out)
    {
    }

    void print(PrintStream out, String topic, String broker, RecordView message);
}
