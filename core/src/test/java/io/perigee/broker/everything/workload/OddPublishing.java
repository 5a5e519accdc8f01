package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Obstacle;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.check.Violation;
import io.perigee.broker.everything.world.World;
import io.perigee.protocol.ErrorCode;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A publisher whose handler is slow, or that has none. Without one, its log must report the sends that fail. */
final class OddPublishing extends Publishing
{
    private final List<Sent> offered = new ArrayList<>();
    private final boolean hasHandler;

    OddPublishing(final World world)
    {
        super(world, World.ORDERS, world.random.nextBoolean());
        program = new Program(world, "odd_publisher", Trait.NONE, Trait.NONE, Trait.SLOW, Trait.OVERLONG);
        hasHandler = Trait.NONE != program.trait();
    }

    @Override
    public Stream<Violation> debts()
    {
        return offered.stream().filter((sent) -> !sent.wasStored() && !program.hasReport(Obstacle.naming(topic)))
            .map((sent) -> new Violation(Verdict.SILENT, "a publisher without a handler has dropped " + sent));
    }

    @Override
    boolean hasHandler()
    {
        return hasHandler;
    }

    @Override
    boolean isActive()
    {
        return null != process && !process.isSleeping() && super.isActive();
    }

    @Override
    void connect()
    {
        offered.clear();
        super.connect();
    }

    @Override
    void act()
    {
        offered.stream().filter(Sent::wasStored).forEach(this::onSuccess);
        offered.removeIf(Sent::wasStored);
    }

    @Override
    long onOffered(final long sequence, final List<Sent> messages)
    {
        if (hasHandler || sequence <= 0)
        {
            return super.onOffered(sequence, messages);
        }
        offered.addAll(messages);
        return sequence;
    }

    @Override
    void onAck(final long sequence, final ErrorCode code, final long offset, final long position)
    {
        super.onAck(sequence, code, offset, position);
        if (program.affects(sequence))
        {
            program.delayOrThrow(process);
        }
    }
}
