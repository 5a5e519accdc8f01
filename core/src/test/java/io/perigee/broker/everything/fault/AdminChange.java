package io.perigee.broker.everything.fault;

import io.perigee.broker.everything.check.Verdict;
import io.perigee.client.Admin;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Permission;

import java.util.List;
import java.util.function.BiConsumer;

/** The operator changes a broker or its topics, and undoes that at once or later. */
final class AdminChange extends Fault
{
    private final BiConsumer<Admin, String> change;
    private final ErrorCode[] refusals;

    private AdminChange(final Scene scene, final BiConsumer<Admin, String> change, final ErrorCode... refusals)
    {
        super(scene);
        this.change = change;
        this.refusals = refusals;
    }

    static Fault drain(final Scene scene)
    {
        return new AdminChange(
            scene, (admin, topic) -> admin.drainBroker(), ErrorCode.BROKER_DRAINED, ErrorCode.TOPIC_NOT_WRITABLE);
    }

    static Fault deleteTopic(final Scene scene)
    {
        return new AdminChange(scene, Admin::deleteTopic, ErrorCode.TOPIC_NOT_FOUND);
    }

    static Fault removeQueues(final Scene scene)
    {
        return new AdminChange(
            scene, (admin, topic) -> admin.forceAlterTopic(topic, 1, 1, Admin.UNCHANGED), ErrorCode.QUEUE_NOT_FOUND);
    }

    static Fault closeTopic(final Scene scene)
    {
        final List<Integer> permissions = List.of(Permission.READ, Permission.WRITE);
        return new AdminChange(scene, (admin, topic) -> admin.alterTopic(topic, 0, 0, scene.world().any(permissions)),
            ErrorCode.TOPIC_NOT_WRITABLE);
    }

    @Override
    public boolean inject()
    {
        final List<String> topics = drawOneOrAll(world.operator.topics());
        final List<String> brokers = drawOneOrAll(cluster.brokers);
        world.note(() -> "of " + topics + " at " + brokers);
        world.checker.explain(refusals);
        boolean isChanged = false;
        for (final String broker : brokers)
        {
            final boolean isDone =
                world.operator.attempt(broker, (admin) -> topics.forEach((topic) -> change.accept(admin, topic)));
            world.checker.require(isDone || ErrorCode.STORAGE_FULL != world.operator.lastFailure.code(),
                Verdict.REFUSED, () -> "a full disk refuses a change that can cure it");
            isChanged |= isDone;
        }
        final Runnable undo = () -> brokers.forEach(world.operator::trySetUp);
        if (0 == random.nextInt(3))
        {
            undo.run();
        }
        else
        {
            if (topics.size() > 1 && random.nextBoolean())
            {
                brokers.forEach((broker) -> world.operator.trySetUp(broker, world.any(topics)));
            }
            scene.later(undo);
        }
        return isChanged;
    }

    private List<String> drawOneOrAll(final List<String> names)
    {
        return random.nextBoolean() ? names : List.of(world.any(names));
    }
}
