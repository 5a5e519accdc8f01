package io.perigee.server.command;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Principal;
import io.perigee.server.CredentialsWatch;
import io.perigee.server.Exposure;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.metrics.HttpEndpoint;
import io.perigee.server.terminal.Terminal;
import io.perigee.transport.tls.CredentialsFile;
import io.perigee.transport.tls.LinkSecurity;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.SystemEpochClock;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * The HTTP endpoint of a relay. Beyond loopback it presents the relay's credentials, and serves the metrics only to
 * clients with a certificate of the same authority.
 */
final class RelayHttp implements AutoCloseable
{
    private static final int PORT = 9890;

    /** Null without an endpoint. */
    private final InetSocketAddress address;
    /** Null if every client gets the metrics. */
    private final Path credentials;
    private CredentialsWatch watch;

    /** @param credentials null if the relay has none. */
    RelayHttp(final String addressText, final Path credentials, final OpenOption open)
    {
        address = new PerigeeServerContext().set(PerigeeServerContext.HTTP_ADDRESS, addressText).httpAddress(PORT);
        final boolean isGuarded = null != address && !address.getAddress().isLoopbackAddress() && !open.isChosen();
        if (isGuarded && null == credentials)
        {
            Exposure.requireLoopback(address.getAddress(), "the metrics", Principal.Kind.USER, "relay");
        }
        this.credentials = isGuarded ? credentials : null;
    }

    /** Returns null without an address. The caller closes the endpoint. */
    HttpEndpoint start(final Terminal terminal)
    {
        final ErrorHandler errors = (error) -> terminal.err().println("error " + error);
        if (null != credentials)
        {
            final Consumer<String> warnings = (warning) -> terminal.err().println("warning " + warning);
            final CredentialsFile file = new CredentialsFile(credentials, SystemEpochClock.INSTANCE, warnings);
            watch = new CredentialsWatch(file, terminal.err()::println, warnings);
            watch.start();
            return HttpEndpoint.start(HttpEndpoint.listen(address, new LinkSecurity(file)), address,
                (client, source) -> null == client ? ErrorCode.CREDENTIALS_REQUIRED : ErrorCode.OK, errors);
        }
        return null == address ? null : HttpEndpoint.start(address, errors);
    }

    @Override
    public void close()
    {
        CloseHelper.close(watch);
    }
}
