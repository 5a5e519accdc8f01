package io.perigee.server;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/** Gives each test its own {@link SecuredServers}. */
public abstract class SecuredFixture
{
    @TempDir
    protected Path directory;
    protected SecuredServers servers;

    @BeforeEach
    protected void openServers()
    {
        servers = new SecuredServers(directory);
    }

    @AfterEach
    protected void closeServers()
    {
        servers.close();
    }
}
