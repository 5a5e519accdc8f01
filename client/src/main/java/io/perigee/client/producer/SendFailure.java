package io.perigee.client.producer;

import io.perigee.client.common.ClientErrorCode;
import io.perigee.client.exception.MQBrokerException;
import io.perigee.client.exception.MQClientException;
import io.perigee.protocol.ErrorCode;
import io.perigee.remoting.exception.RemotingConnectException;
import io.perigee.remoting.exception.RemotingTimeoutException;
import io.perigee.remoting.protocol.ResponseCode;

import java.util.Set;

/**
 * Turns the outcomes of attempts into RocketMQ's exceptions.
 */
final class SendFailure
{
    /** The message is not stored, and that may go better the next time. */
    private static final Set<ErrorCode> RETRYABLE = Set.of(
        ErrorCode.TOPIC_NOT_FOUND,
        ErrorCode.QUEUE_NOT_FOUND,
        ErrorCode.TOPIC_NOT_WRITABLE,
        ErrorCode.BROKER_DRAINED,
        ErrorCode.STORAGE_FULL,
        ErrorCode.MESSAGE_UNFINISHED,
        ErrorCode.SHUTTING_DOWN,
        ErrorCode.TERM_ENDED,
        ErrorCode.SESSION_UNKNOWN,
        ErrorCode.SESSION_EXPIRED,
        ErrorCode.SEQUENCE_GAP,
        ErrorCode.SESSION_TOO_SLOW,
        ErrorCode.NOT_MASTER,
        ErrorCode.SLAVES_BEHIND);

    private SendFailure()
    {
    }

    static boolean isRetryable(final ErrorCode code)
    {
        return RETRYABLE.contains(code);
    }

    /**
     * The broker's answer was not OK, or the client knew that it would not be.
     */
    static Exception refused(final ErrorCode code, final String topic, final String brokerName)
    {
        if (ErrorCode.TOPIC_NOT_FOUND == code)
        {
            return noRoute(topic, code);
        }
        final int responseCode = ResponseCode.forError(code);
        if (ErrorCode.MESSAGE_TOO_LARGE == code)
        {
            return new MQClientException(responseCode, describe(code));
        }
        return new MQBrokerException(responseCode, describe(code), brokerName.isEmpty() ? null : brokerName);
    }

    /** The transport did not take the message in time. */
    static Exception notSent(final SendOperation send, final ErrorCode connectionFault, final long nowNs)
    {
        final String topic = send.route().topic();
        if (isNameServerFault(connectionFault))
        {
            return noRoute(topic, connectionFault);
        }
        final String broker = "the broker of " + topic;
        return new MQClientException("Send [" + send.attempts() + "] times, still failed, cost [" +
            send.elapsedMs(nowNs) + "]ms, Topic: " + topic + ", BrokersSent: [" + broker + "]" +
            (ErrorCode.OK == connectionFault ? "" : ", " + describe(connectionFault)),
            new RemotingConnectException(broker)).setResponseCode(ClientErrorCode.CONNECT_BROKER_EXCEPTION);
    }

    /** The broker did not answer in time. It is not known whether the message is stored. */
    static Exception notAnswered(final SendOperation send, final String brokerName, final long nowNs)
    {
        return new RemotingTimeoutException("wait response from <" + brokerName + "> timeout, " +
            send.elapsedMs(nowNs) + "(ms): " + describe(ErrorCode.OUTCOME_UNKNOWN));
    }

    /**
     * No queues of the topic are known.
     */
    static MQClientException noRoute(final String topic, final ErrorCode reason)
    {
        final int responseCode = isNameServerFault(reason) ?
            ClientErrorCode.NO_NAME_SERVER_EXCEPTION : ClientErrorCode.NOT_FOUND_TOPIC_EXCEPTION;
        return new MQClientException("No route info of this topic: " + topic +
            (ErrorCode.OK == reason ? "" : ", " + describe(reason)), null).setResponseCode(responseCode);
    }

    static String describe(final ErrorCode code)
    {
        return code.sentence() + ". " + code.hint() + " (" + code.label() + ")";
    }

    private static boolean isNameServerFault(final ErrorCode code)
    {
        return ErrorCode.NAMESERVER_UNREACHABLE == code || ErrorCode.NO_BROKER == code;
    }
}
