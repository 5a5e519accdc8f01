package io.perigee.broker.everything.fault;

/** One call of a listener lasts while further faults happen. */
final class SlowListener extends Fault
{
    private boolean isRunning;

    SlowListener(final Scene scene)
    {
        super(scene);
    }

    @Override
    public boolean inject()
    {
        if (isRunning)
        {
            return false;
        }
        isRunning = true;
        world.slowCall = () ->
        {
            world.note(() -> "the slow call starts");
            for (int i = random.nextInt(1, 4); i > 0; i--)
            {
                scene.round();
            }
            world.pass(drawDurationNs());
            world.note(() -> "the slow call ends");
        };
        final boolean wasCalled = world.await(() -> null == world.slowCall, MAX_DURATION_NS / 6);
        world.slowCall = null;
        isRunning = false;
        return wasCalled;
    }
}
