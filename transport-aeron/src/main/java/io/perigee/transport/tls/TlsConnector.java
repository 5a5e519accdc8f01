package io.perigee.transport.tls;

import io.perigee.platform.address.HostPort;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.Bursts;
import io.perigee.transport.ClientLink;
import io.perigee.transport.Lane;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Puts TLS into the links that a client's transport opens. One thread calls it at a time.
 * <p>
 * If TLS is optional and a broker lacks it, the link ends with {@link ErrorCode#VERSION_UNSUPPORTED}, and only the next
 * link of that lane is a plain one: the broker may have credentials after its next start.
 */
public final class TlsConnector implements AutoCloseable
{
    private final TlsSetup setup;
    private final List<TlsClientLink> links = new ArrayList<>();
    private final Set<String> withoutTls = ConcurrentHashMap.newKeySet();

    /** @param wake is called by another thread when a link has work for its next poll. */
    public TlsConnector(final LinkSecurity security, final Runnable wake)
    {
        this(TlsSetup.withThread(security, wake));
    }

    TlsConnector(final TlsSetup setup)
    {
        this.setup = setup;
    }

    /** The link to use in place of a carrier that was just opened. */
    public ClientLink secure(final ClientLink carrier, final Bursts bursts, final BrokerAddress to, final Lane lane)
    {
        final List<TlsClientLink> ended = links.stream().filter(TlsClientLink::isClosed).toList();
        ended.forEach(TlsClientLink::close);
        links.removeAll(ended);

        final String address = HostPort.text(to.host(), to.requestPort());
        if (withoutTls.remove(address + lane))
        {
            return carrier;
        }
        final TlsClientLink link =
            new TlsClientLink(carrier, setup, bursts, address, () -> withoutTls.add(address + lane));
        links.add(link);
        return link;
    }

    /** Send the last frames of all links, and end them. */
    @Override
    public void close()
    {
        links.forEach(TlsClientLink::close);
        setup.close();
    }
}
