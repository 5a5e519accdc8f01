package io.perigee.transport.aeron.driver;

import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;

/**
 * The context of a client's media driver. Aeron fills a context from the system properties {@code aeron.*}, which an
 * application sets for a driver of its own. This resets those with which two drivers collide, or Perigee's streams do
 * not work or need more memory.
 */
public final class IsolatedDriver
{
    private static final String ANY_PORT = "0 0";

    private IsolatedDriver()
    {
    }

    public static MediaDriver.Context newContext()
    {
        return new MediaDriver.Context()
            .resolverName(null)
            .resolverInterface(null)
            .resolverBootstrapNeighbor(null)
            .senderWildcardPortRange(ANY_PORT)
            .receiverWildcardPortRange(ANY_PORT)
            .mtuLength(Configuration.MTU_LENGTH_DEFAULT)
            .ipcMtuLength(Configuration.MTU_LENGTH_DEFAULT)
            .filePageSize(Configuration.FILE_PAGE_SIZE_DEFAULT)
            .publicationTermBufferLength(Configuration.TERM_BUFFER_LENGTH_DEFAULT)
            .publicationTermWindowLength(0)
            .conductorBufferLength(Configuration.CONDUCTOR_BUFFER_LENGTH_DEFAULT)
            .toClientsBufferLength(Configuration.TO_CLIENTS_BUFFER_LENGTH_DEFAULT)
            .errorBufferLength(Configuration.ERROR_BUFFER_LENGTH_DEFAULT)
            .lossReportBufferLength(Configuration.LOSS_REPORT_BUFFER_LENGTH_DEFAULT)
            .reliableStream(true)
            .tetherSubscriptions(true);
    }
}
