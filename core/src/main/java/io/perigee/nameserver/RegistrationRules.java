package io.perigee.nameserver;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Principal;
import io.perigee.protocol.access.SecurityMode;
import io.perigee.transport.DatagramPeer;
import io.perigee.transport.DatagramPort;
import io.perigee.transport.tls.LinkSecurity;

import java.net.InetSocketAddress;

/**
 * Decides which senders may change the routes of a broker, and reports the others.
 */
final class RegistrationRules
{
    private final BrokerTable table;
    private final DatagramPort port;
    private final boolean isTlsRequired;
    private final LinkSecurity.RefusalHandler refusalHandler;

    RegistrationRules(final NameServerContext context, final BrokerTable table)
    {
        this.table = table;
        port = context.port();
        isTlsRequired = SecurityMode.REQUIRED == context.securityMode();
        refusalHandler = context.refusalHandler();
    }

    /**
     * Check the datagram that the port delivers now.
     *
     * @param cluster null if the frame names none.
     */
    ErrorCode check(final InetSocketAddress sender, final String brokerName, final String cluster)
    {
        final DatagramPeer peer = port.peer();
        if (null == peer)
        {
            return !isTlsRequired && !table.isTlsRequired(brokerName) ? ErrorCode.OK :
                refuse(sender, ErrorCode.CREDENTIALS_REQUIRED, "a datagram without TLS acts for broker " + brokerName);
        }

        final Principal principal = peer.identity().principal();
        if (!principal.isBroker(brokerName))
        {
            return refuse(sender, ErrorCode.ACCESS_DENIED, principal + " acts for broker " + brokerName);
        }
        return null == cluster || principal.cluster().equals(cluster) ? ErrorCode.OK :
            refuse(sender, ErrorCode.CREDENTIALS_FOREIGN, principal + " registers in cluster " + cluster);
    }

    private ErrorCode refuse(final InetSocketAddress sender, final ErrorCode code, final String reason)
    {
        refusalHandler.onRefusal(NameServer.text(sender), code, reason);
        return code;
    }
}
