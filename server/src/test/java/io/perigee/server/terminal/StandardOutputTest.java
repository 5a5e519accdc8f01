package io.perigee.server.terminal;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;

import static org.junit.jupiter.api.Assertions.assertEquals;

class StandardOutputTest
{
    @ParameterizedTest
    @CsvSource({"No space left on device, 1", "Broken pipe, 0"})
    void shouldFailUnlessTheReaderHasEnded(final String reason, final int exitCode)
    {
        final StandardOutput out = new StandardOutput(new OutputStream()
        {
            @Override
            public void write(final int value) throws IOException
            {
                throw new IOException(reason);
            }
        });
        final ByteArrayOutputStream err = new ByteArrayOutputStream();
        final Terminal terminal = new Terminal(
            InputStream.nullInputStream(), new PrintStream(out), new PrintStream(err), new ShutdownSignal());
        terminal.out().println("text");

        assertEquals(exitCode, out.exitCode(terminal, ExitCode.OK));
        assertEquals(ExitCode.OK != exitCode, err.toString().contains("PG-0010: the output cannot be written: No"));
    }
}
