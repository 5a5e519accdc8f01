package io.perigee.gateway.pop;

import io.perigee.client.internal.shared.NameChecks;
import io.perigee.gateway.consume.Requests;
import io.perigee.gateway.remoting.JsonObject;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.session.QueueName;
import io.perigee.protocol.access.Right;

import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;

/**
 * Names the delivery of a message in an acknowledgement.
 *
 * @param group     that has popped it.
 * @param queue     of the message.
 * @param offset    of the message.
 * @param popTimeMs of the delivery.
 */
record PopReceipt(String group, QueueName queue, long offset, long popTimeMs)
{
    private static final int MAX_IN_BATCH = 4096;

    static PopReceipt of(final Request request)
    {
        final String[] words = request.command().text("extraInfo").split(" ", 3);
        try
        {
            return new PopReceipt(Requests.group(request), Requests.queue(request),
                request.command().longValue("offset"), Long.parseLong(words.length > 1 ? words[1] : ""));
        }
        catch (final NumberFormatException ex)
        {
            throw new Refusal(ResultCode.MESSAGE_ILLEGAL, "the field extraInfo is not the receipt of a pop");
        }
    }

    static void checkRightsOfBatch(final Request request)
    {
        for (final JsonObject entry : request.command().json().objects("acks"))
        {
            request.caller().require(Right.GROUPS, entry.text("c"));
            request.caller().require(Right.READ, entry.text("t"));
        }
    }

    /** Each entry has a bit for each offset from its start on. */
    static List<PopReceipt> ofBatch(final Request request)
    {
        final JsonObject body = request.command().json();
        if (!request.broker().name().equals(body.text("brokerName", request.broker().name())))
        {
            throw Refusal.invalid("brokerName is not " + request.broker().name() + ", which this port serves");
        }

        final List<PopReceipt> receipts = new ArrayList<>();
        for (final JsonObject entry : body.objects("acks"))
        {
            final String group = NameChecks.checkGroup(entry.text("c"));
            final QueueName queue = new QueueName(NameChecks.checkTopic(entry.text("t")), entry.intValue("q"));
            final BitSet bits = bits(entry.text("b"));
            if (bits.cardinality() > MAX_IN_BATCH - receipts.size())
            {
                throw Refusal.invalid("it acknowledges more than " + MAX_IN_BATCH + " messages");
            }
            bits.stream().forEach((bit) -> receipts.add(
                new PopReceipt(group, queue, entry.longValue("so") + bit, entry.longValue("pt"))));
        }
        if (receipts.isEmpty())
        {
            throw new Refusal(ResultCode.NO_MESSAGE, "the batch acknowledges no message");
        }
        return receipts;
    }

    private static BitSet bits(final String base64)
    {
        try
        {
            return BitSet.valueOf(Base64.getDecoder().decode(base64));
        }
        catch (final IllegalArgumentException ex)
        {
            throw Refusal.invalid("the offsets of a batch are not in Base64");
        }
    }
}
