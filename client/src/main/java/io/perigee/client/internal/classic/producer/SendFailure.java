package io.perigee.client.internal.classic.producer;

import io.perigee.client.PerigeeException;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.common.ClientErrorCode;
import io.perigee.client.common.MQAdminMethods;
import io.perigee.client.exception.MQBrokerException;
import io.perigee.client.exception.MQClientException;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Right;
import io.perigee.remoting.exception.RemotingConnectException;
import io.perigee.remoting.exception.RemotingTimeoutException;
import io.perigee.remoting.exception.RemotingTooMuchRequestException;
import io.perigee.remoting.protocol.ResponseCode;

/**
 * Turns the outcomes of attempts into RocketMQ's exceptions.
 */
final class SendFailure
{
    private SendFailure()
    {
    }

    /** Whether a refusal shows that the route is out of date. */
    static boolean changesRoute(final ErrorCode code)
    {
        return ErrorCode.TOPIC_NOT_FOUND == code || ErrorCode.QUEUE_NOT_FOUND == code ||
            ErrorCode.TOPIC_NOT_WRITABLE == code || ErrorCode.BROKER_DRAINED == code;
    }

    /**
     * The broker's answer was not OK, or the client knew that it would not be.
     */
    static Exception refused(final ErrorCode code, final String topic, final String brokerName)
    {
        if (ErrorCode.TOPIC_NOT_FOUND == code)
        {
            return noRoute(topic, code, "");
        }
        final int responseCode = ResponseCode.forError(code);
        if (ErrorCode.MESSAGE_TOO_LARGE == code)
        {
            return causedBy(code, new MQClientException(responseCode, describe(code)));
        }
        final String text = describe(code, brokerName);
        return causedBy(code, new MQBrokerException(responseCode, text, brokerName.isEmpty() ? null : brokerName));
    }

    /** Access control has refused the message, its topic or the session. */
    static MQBrokerException denied(final SendOperation send, final ErrorCode code)
    {
        final PublishedTopic topic = send.target().topic();
        final boolean mayLackGroup =
            ErrorCode.ACCESS_DENIED == code && topic.isResolved() && null != send.message().producerGroup();
        final String detail = topic.explanation(code) +
            (mayLackGroup ? ", and '" + Right.GROUPS + "' for " + send.message().producerGroup() : "");
        return causedBy(code, new MQBrokerException(ResponseCode.NO_PERMISSION,
            MQAdminMethods.failure(new PerigeeException(code, detail)).getErrorMessage(),
            send.target().broker().name()));
    }

    /** The session has ended before the answer, and access control refuses the next one. */
    static MQBrokerException shutOut(final SendOperation send)
    {
        final MQBrokerException refusal = denied(send, send.target().topic().refusal());
        return causedBy(ErrorCode.OUTCOME_UNKNOWN, new MQBrokerException(refusal.getResponseCode(),
            refusal.getErrorMessage() + "; " + describe(ErrorCode.OUTCOME_UNKNOWN), refusal.getBrokerAddr()));
    }

    /** The message exceeds a limit that the broker has announced. */
    static MQClientException tooLarge(final SendOperation send, final Publisher publisher)
    {
        return new MQClientException(ResponseCode.MESSAGE_ILLEGAL, "the message has " + send.message().lengthBytes() +
            " bytes; broker " + send.target().broker().name() + " takes a body or batch of " +
            publisher.maxMessageLengthBytes() + ", and keys and properties of " + publisher.maxAttributesLengthBytes() +
            " bytes: " + describe(ErrorCode.MESSAGE_TOO_LARGE));
    }

    /** The refusal of a last value that would not reach the broker or the queue of its key; null for other sends. */
    static MQClientException misplaced(final SendOperation send)
    {
        if (send.spansQueues())
        {
            return spansQueues(send.route().topic());
        }
        final MessageQueue ofKey = send.queueAtOtherBroker();
        return null == ofKey ? null : keyAtOtherBroker(ofKey);
    }

    private static MQClientException spansQueues(final String topic)
    {
        return causedBy(ErrorCode.REQUEST_INVALID, new MQClientException(ResponseCode.MESSAGE_ILLEGAL, "the keys of " +
            "a batch for the last-value topic " + topic + " belong to several queues. Send the messages one by one, " +
            "or group them by KeyQueues.indexOf. (" + ErrorCode.REQUEST_INVALID.label() + ")"));
    }

    private static MQClientException keyAtOtherBroker(final MessageQueue ofKey)
    {
        return causedBy(ErrorCode.KEY_AT_OTHER_BROKER, new MQClientException(ResponseCode.MESSAGE_ILLEGAL,
            "a key of the last-value topic " + ofKey.getTopic() + " belongs to broker " + ofKey.getBrokerName() +
            ", but the send names another one. Send it without a queue or selector. (" +
            ErrorCode.KEY_AT_OTHER_BROKER.label() + ")"));
    }

    /** The transport did not take the message in time. */
    static Exception notSent(final SendOperation send, final ErrorCode connectionFault, final long nowNs)
    {
        final String topic = send.route().topic();
        if (ErrorCode.NAMESERVER_UNREACHABLE == connectionFault)
        {
            return noRoute(topic, connectionFault, "");
        }
        final String broker = null == send.target() ? "the broker of " + topic : send.target().broker().name();
        final String details = null == send.target() ? "" : send.target().topic().explanation();
        // A session that is still being opened has no fault yet, but names the address that is silent.
        final boolean isAwaited = ErrorCode.OK == connectionFault && !details.isEmpty() &&
            ErrorCode.OK == send.target().topic().refusal();
        final ErrorCode code = isAwaited ? ErrorCode.BROKER_UNREACHABLE : connectionFault;
        return new MQClientException(stillFailed(send, broker, nowNs) +
            (ErrorCode.OK == code ? "" : ", " + new PerigeeException(code, details).describe()),
            new RemotingConnectException(broker)).setResponseCode(ClientErrorCode.CONNECT_BROKER_EXCEPTION);
    }

    /** The agent has ended before the transport took the message. */
    static Exception abandoned(final SendOperation send, final long nowNs)
    {
        return notSent(send, ErrorCode.OK, nowNs);
    }

    /** The last attempt of a synchronous send was refused, too. */
    static MQClientException outOfRetries(final SendOperation send, final MQBrokerException last, final long nowNs)
    {
        return new MQClientException(stillFailed(send, last.getBrokerAddr(), nowNs) + ", " + last.getErrorMessage(),
            last).setResponseCode(last.getResponseCode());
    }

    /** The time was over before the queue of this send, or of an earlier one, was chosen. */
    static Exception notSelected(final SendOperation send, final long nowNs)
    {
        return new RemotingTooMuchRequestException("the message was not sent: after " + send.elapsedMs(nowNs) +
            " ms an earlier send to " + send.route().topic() + " still waits for its route or its selector");
    }

    /** The broker did not answer in time. It is not known whether the message is stored. */
    static Exception notAnswered(final SendOperation send, final long nowNs)
    {
        return new RemotingTimeoutException("wait response from <" + send.target().broker().name() + "> timeout, " +
            send.elapsedMs(nowNs) + "(ms): " + describe(ErrorCode.OUTCOME_UNKNOWN));
    }

    /**
     * No queues of the topic are known.
     */
    static MQClientException noRoute(final ProducerRoute route, final ErrorCode reason)
    {
        final PerigeeException refusal = route.refusal();
        return null != refusal && ErrorCode.TOPIC_NOT_FOUND == reason ?
            MQAdminMethods.failure(refusal) : noRoute(route.topic(), reason, route.explanation());
    }

    private static MQClientException noRoute(final String topic, final ErrorCode reason, final String details)
    {
        final int responseCode = isNameServerFault(reason) ?
            ClientErrorCode.NO_NAME_SERVER_EXCEPTION : ClientErrorCode.NOT_FOUND_TOPIC_EXCEPTION;
        final PerigeeException cause =
            new PerigeeException(ErrorCode.OK == reason ? ErrorCode.ROUTE_INCOMPLETE : reason, details);

        return new MQClientException("No route info of this topic: " + topic +
            (ErrorCode.OK == reason ? "" : ", " + describe(reason)) + suffix(details), cause)
            .setResponseCode(responseCode);
    }

    static String describe(final ErrorCode code)
    {
        return describe(code, "");
    }

    private static String describe(final ErrorCode code, final String brokerName)
    {
        return code.sentence() + ". " + code.hint(brokerName) + " (" + code.label() + ")";
    }

    /** {@link MQClientException#isTemporary} finds the code among the causes. */
    private static <E extends Exception> E causedBy(final ErrorCode code, final E failure)
    {
        failure.initCause(new PerigeeException(code, ""));
        return failure;
    }

    private static String suffix(final String details)
    {
        return details.isEmpty() ? "" : ". " + details;
    }

    private static String stillFailed(final SendOperation send, final String broker, final long nowNs)
    {
        return "Send [" + send.attempts() + "] times, still failed, cost [" + send.elapsedMs(nowNs) + "]ms, Topic: " +
            send.route().topic() + ", BrokersSent: [" + broker + "]";
    }

    private static boolean isNameServerFault(final ErrorCode code)
    {
        return ErrorCode.NAMESERVER_UNREACHABLE == code || ErrorCode.NO_BROKER == code ||
            ErrorCode.ROUTE_INCOMPLETE == code;
    }
}
