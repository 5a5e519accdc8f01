package io.perigee.example.desk;

import io.perigee.client.Outputs;
import io.perigee.client.ReplyAddress;
import io.perigee.client.Service;
import io.perigee.client.Subscription;
import io.perigee.journal.record.RecordView;
import org.agrona.ExpandableArrayBuffer;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A service that acknowledges each buy order at once, and replies again when a price fills it. The key of a price or an
 * order is its instrument, and the body is the price or the limit as a number in ASCII.
 */
final class Venue implements Service
{
    static final String PRICES = "desk-prices";
    static final String REQUESTS = "desk-requests";

    private record Order(String instrument, long limit, ReplyAddress buyer)
    {
    }

    private final Map<String, Long> prices = new TreeMap<>();
    private final List<Order> resting = new ArrayList<>();
    private final ExpandableArrayBuffer reply = new ExpandableArrayBuffer();

    /** A new venue starts with the current price of each currency in dollars. */
    static Subscription inputs()
    {
        return new Subscription().topic(PRICES).keys("fx.*.USD").fromLastValues().topic(REQUESTS).fromLatest();
    }

    static String key(final RecordView message)
    {
        return message.buffer().getStringWithoutLengthAscii(message.keysOffset(), message.keysLength());
    }

    static String body(final RecordView message)
    {
        return message.buffer().getStringWithoutLengthAscii(message.bodyOffset(), message.bodyLength());
    }

    @Override
    public void onMessage(final RecordView message, final Outputs out)
    {
        final String instrument = key(message);
        final Long number = body(message).matches("\\d{1,18}") ? Long.valueOf(body(message)) : null;
        final ReplyAddress buyer = new ReplyAddress();
        if (PRICES.equals(out.inputTopic()))
        {
            prices.compute(instrument, (key, former) -> number);
        }
        else if (buyer.readFrom(message) && null != number && prices.containsKey(instrument))
        {
            reply(out, buyer, "accepted, the price is " + prices.get(instrument), false);
            resting.add(new Order(instrument, number, buyer));
        }
        else
        {
            reply(out, buyer, "rejected", true);
        }

        for (final Order order : resting)
        {
            if (prices.getOrDefault(order.instrument, Long.MAX_VALUE) <= order.limit)
            {
                reply(out, order.buyer, "filled at " + prices.get(order.instrument), true);
            }
        }
        resting.removeIf((order) -> !order.buyer.isOpen());
    }

    @Override
    public void save(final OutputStream state) throws IOException
    {
        final DataOutputStream out = new DataOutputStream(state);
        out.writeInt(prices.size());
        for (final Map.Entry<String, Long> price : prices.entrySet())
        {
            out.writeUTF(price.getKey());
            out.writeLong(price.getValue());
        }
        out.writeInt(resting.size());
        for (final Order order : resting)
        {
            out.writeUTF(order.instrument);
            out.writeLong(order.limit);
            order.buyer.save(out);
        }
    }

    @Override
    public void load(final InputStream state) throws IOException
    {
        final DataInputStream in = new DataInputStream(state);
        prices.clear();
        for (int i = in.readInt(); i > 0; i--)
        {
            prices.put(in.readUTF(), in.readLong());
        }
        resting.clear();
        for (int i = in.readInt(); i > 0; i--)
        {
            resting.add(new Order(in.readUTF(), in.readLong(), new ReplyAddress().load(in)));
        }
    }

    private void reply(final Outputs out, final ReplyAddress to, final String text, final boolean isLast)
    {
        out.reply(to, reply, 0, reply.putStringWithoutLengthAscii(0, text), isLast);
    }
}
