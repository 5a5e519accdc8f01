package io.perigee.perf.load;

import io.perigee.client.MessageHandler;
import io.perigee.client.ReplyHandler;
import io.perigee.client.Requester;
import io.perigee.client.Responder;
import io.perigee.client.Subscription;
import io.perigee.journal.record.RecordView;
import io.perigee.perf.scenario.AllocationSnapshot;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.protocol.ErrorCode;
import org.agrona.DirectBuffer;
import tools.jackson.databind.node.ObjectNode;

/**
 * Sends each message as a request, which the subscriber answers with a copy. The reply takes the place of the
 * acknowledgement, so its latency is the round trip.
 */
final class RequestTarget extends PerigeeTarget
{
    private static final int POLL_LIMIT = 64;

    private AllocationSnapshot allocationBefore;

    RequestTarget(final LoadSettings settings)
    {
        super(settings);
    }

    @Override
    public LoadPublisher newPublisher(final AckListener ackListener)
    {
        final Requester requester = client().addRequester(topic(), "", CONNECT_TIMEOUT);
        requester.awaitConnected(CONNECT_TIMEOUT);
        return new Requests(requester, ackListener);
    }

    @Override
    public LoadSubscriber newSubscriber(final int index, final LoadHandler handler)
    {
        final Responder responder = client().addResponder(new Subscription().topic(topic()));
        responder.awaitConnected(CONNECT_TIMEOUT);
        return new Replies(responder, (request) ->
        {
            handler.onMessage(0, request.buffer(), request.bodyOffset(), request.bodyLength());
            responder.reply(request, request.buffer(), request.bodyOffset(), request.bodyLength());
        });
    }

    @Override
    public void beginMeasurement()
    {
        allocationBefore = ThreadAllocation.ofThreads(Measurement.LOAD_THREADS);
    }

    /** The figures also get the names that {@code perf request} has for them. */
    @Override
    public void endMeasurement(final LoadResult result, final long messages)
    {
        final AllocationSnapshot growth = ThreadAllocation.ofThreads(Measurement.LOAD_THREADS).since(allocationBefore);
        final ObjectNode json = result.json();
        final long failures = json.path("refused").asLong();
        json.put("requests", messages).put("replies", messages - failures).put("failures", failures)
            .put("allocatedBytesPerRequest", growth.bytesPerMessage(messages))
            .set("oneWay", json.get("latencyUs")).set("roundTrip", json.get("ackLatencyUs"));
    }

    private record Requests(Requester requester, AckListener ackListener) implements LoadPublisher, ReplyHandler
    {
        @Override
        public boolean offer(final DirectBuffer buffer, final int offset, final int length)
        {
            return requester.request(QUEUE_ID, buffer, offset, length) > 0;
        }

        @Override
        public int poll()
        {
            return requester.poll(this, POLL_LIMIT);
        }

        @Override
        public void onReply(final long requestId, final RecordView reply)
        {
            ackListener.onSettled(1, true);
        }

        @Override
        public void onFailure(final long requestId, final ErrorCode code)
        {
            ackListener.onSettled(1, false);
        }

        @Override
        public void close()
        {
            requester.close();
        }
    }

    private record Replies(Responder responder, MessageHandler handler) implements LoadSubscriber
    {
        @Override
        public int poll(final int limit)
        {
            return responder.poll(handler, limit);
        }

        @Override
        public void close()
        {
            responder.close();
        }
    }
}
