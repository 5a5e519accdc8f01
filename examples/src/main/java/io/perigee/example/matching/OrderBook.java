package io.perigee.example.matching;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;

/** The resting orders of one instrument, by price and then by time. */
final class OrderBook
{
    private final TreeSet<Order> bids =
        new TreeSet<>(Comparator.comparingInt(Order::price).reversed().thenComparingLong(Order::id));
    private final TreeSet<Order> asks =
        new TreeSet<>(Comparator.comparingInt(Order::price).thenComparingLong(Order::id));
    private long orderCount;

    private record Order(long id, int quantity, int price)
    {
    }

    /** Match an order such as {@code buy 10 at 101}, and keep its rest. A bad order must not throw. */
    void submit(final String text, final Consumer<String> reports)
    {
        final long id = ++orderCount;
        if (!text.matches("(buy|sell) \\d{1,9} at \\d{1,9}"))
        {
            reports.accept("order " + id + " is rejected");
            return;
        }

        final String[] words = text.split(" ");
        final boolean isBuy = "buy".equals(words[0]);
        final int limit = Integer.parseInt(words[3]);
        final TreeSet<Order> others = isBuy ? asks : bids;
        int open = Integer.parseInt(words[1]);
        while (open > 0 && !others.isEmpty() && (isBuy ? others.first().price <= limit : others.first().price >= limit))
        {
            final Order best = others.pollFirst();
            final int quantity = Math.min(open, best.quantity);
            reports.accept("orders " + best.id + " and " + id + " trade " + quantity + " at " + best.price);
            open -= quantity;
            rest(others, new Order(best.id, best.quantity - quantity, best.price));
        }
        rest(isBuy ? bids : asks, new Order(id, open, limit));
    }

    void save(final DataOutput out) throws IOException
    {
        out.writeLong(orderCount);
        for (final TreeSet<Order> side : List.of(bids, asks))
        {
            out.writeInt(side.size());
            for (final Order order : side)
            {
                out.writeLong(order.id);
                out.writeInt(order.quantity);
                out.writeInt(order.price);
            }
        }
    }

    void load(final DataInput in) throws IOException
    {
        orderCount = in.readLong();
        for (final TreeSet<Order> side : List.of(bids, asks))
        {
            side.clear();
            for (int i = in.readInt(); i > 0; i--)
            {
                side.add(new Order(in.readLong(), in.readInt(), in.readInt()));
            }
        }
    }

    @Override
    public String toString()
    {
        return String.format("%d orders, %d bids, %d asks, checksum %08x",
            orderCount, bids.size(), asks.size(), (bids + " " + asks).hashCode());
    }

    private static void rest(final TreeSet<Order> side, final Order order)
    {
        if (order.quantity > 0)
        {
            side.add(order);
        }
    }
}
