package io.perigee.server.command.console;

import com.sun.net.httpserver.Headers;
import io.perigee.server.terminal.CommandException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class LoginsTest
{
    private final Secret token = Secret.random();
    private long nowMs;
    private final Logins logins = new Logins(token, 1, true, () -> nowMs);

    @Test
    void shouldEndOldSessions()
    {
        final List<Headers> requests = Stream.generate(this::logIn).limit(Logins.MAX_SESSIONS + 1).toList();
        assertThrows(Logins.LoginRequired.class, () -> logins.check(requests.get(0)));
        logins.check(requests.get(1));
        nowMs += Logins.LIFETIME.toMillis();
        assertThrows(Logins.LoginRequired.class, () -> logins.check(requests.get(1)));
    }

    @Test
    void shouldCreateAndCheckTokenFiles(@TempDir final Path directory) throws IOException
    {
        final Path file = directory.resolve("token");
        final Secret created = LoginToken.open(file, false).token();
        Files.writeString(file, created.text() + "\r\n", StandardCharsets.UTF_16);
        assertEquals(created, LoginToken.open(file, false).token());

        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        assertTrue(
            assertThrows(CommandException.class, () -> LoginToken.open(file, false)).hint().contains("chmod"));
        Files.writeString(file, "short");
        assertTrue(
            assertThrows(CommandException.class, () -> LoginToken.open(file, false)).getMessage().contains("20 to"));

        final LoginToken temporary = LoginToken.open(null, false);
        temporary.close();
        assertFalse(Files.exists(temporary.path()));
    }

    private Headers logIn()
    {
        final Headers request = new Headers();
        final Headers response = new Headers();
        request.set("Authorization", "Bearer " + token.text());
        request.set(Logins.KEY_HEADER, logins.logIn(request, response));
        request.set("Cookie", response.getFirst("Set-Cookie").split(";")[0]);
        request.remove("Authorization");
        return request;
    }
}
