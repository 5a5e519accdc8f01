package io.perigee.pipeline;

import io.perigee.transport.idle.Doorbell;
import io.perigee.transport.idle.Lull;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

import static io.perigee.pipeline.DoorbellIdleStrategy.LULL_ENDING_NS;
import static io.perigee.pipeline.DoorbellIdleStrategy.LULL_ENDING_WORK;
import static io.perigee.pipeline.DoorbellIdleStrategy.LULL_SILENCE_NS;
import static io.perigee.pipeline.ParkingIdleStrategy.YIELDS_AFTER_WORK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class DoorbellIdleStrategyTest implements Doorbell
{
    private final List<String> calls = new ArrayList<>();
    private final Lull lull = new Lull();
    private long nowNs;
    private long position;
    private int preparations;
    private boolean canArm = true;
    private boolean arePatient;
    private final DoorbellIdleStrategy strategy = new DoorbellIdleStrategy(
        this, lull, () -> position, new DoorbellIdleStrategy.Clients(() -> 1, () -> arePatient),
        () -> nowNs, () -> preparations++, () -> {}, (sleepMs) -> false);

    @Test
    void shouldPollOnceMoreAfterArmingAndWaitBrieflyAtFirst()
    {
        nowNs += DoorbellIdleStrategy.DOORBELL_SILENCE_NS;
        idle(YIELDS_AFTER_WORK + 1);
        assertEquals(List.of("arm"), calls);

        idle(7);
        strategy.idle(1);
        idle(YIELDS_AFTER_WORK + 2);

        assertEquals(
            List.of("arm", "1 ms", "arm", "4 ms", "arm", "16 ms", "arm", "20 ms", "disarm", "arm", "1 ms"), calls);
    }

    @Test
    void shouldNotArmWhileMessagesFlow()
    {
        for (int i = 0; i < 20; i++)
        {
            message();
            idle(YIELDS_AFTER_WORK + 1);
            nowNs += ParkingIdleStrategy.MIN_SILENCE_NS - 1;
            idle(YIELDS_AFTER_WORK);
        }

        assertEquals(List.of(), calls);
    }

    @Test
    void shouldParkInsteadOfArmingBetweenSlowMessages()
    {
        message();
        idle(YIELDS_AFTER_WORK + 1);
        nowNs += DoorbellIdleStrategy.DOORBELL_SILENCE_NS - 1;

        idle(ParkingIdleStrategy.YIELDS_PER_CLOCK_READING + 1);

        assertEquals(List.of("park " + ParkingIdleStrategy.PARK_NS), calls);
    }

    @Test
    void shouldParkRightAfterAMessageOnlyForPatientClients()
    {
        arePatient = true;
        message();
        idle(1);
        arePatient = false;
        message();
        idle(2 * YIELDS_AFTER_WORK);

        assertEquals(List.of("park " + ParkingIdleStrategy.PARK_NS), calls);
    }

    @Test
    void shouldYieldAfterWorkOnAQuietLogAlsoForPatientClients()
    {
        arePatient = true;
        nowNs += DoorbellIdleStrategy.DOORBELL_SILENCE_NS;
        strategy.idle(1);
        idle(YIELDS_AFTER_WORK);

        assertEquals(List.of(), calls);
    }

    @Test
    void shouldParkAndEndTheLullIfALinkCannotRing()
    {
        beginLull();
        canArm = false;

        idle(1);

        assertEquals(List.of("arm", "disarm", "park " + ParkingIdleStrategy.PARK_NS), calls);
        assertFalse(lull.isOn());
    }

    @Test
    void shouldEndTheLullSoonAfterTheFirstMessage()
    {
        beginLull();
        message();
        assertTrue(lull.isOn());
        idle(YIELDS_AFTER_WORK + 1);
        nowNs += ParkingIdleStrategy.MIN_SILENCE_NS;
        idle(YIELDS_AFTER_WORK);
        assertFalse(lull.isOn());

        beginLull();
        message();
        nowNs += LULL_ENDING_NS;
        message();
        assertFalse(lull.isOn());
    }

    @Test
    void shouldWakeTheDriverAfterWorkInALullOnly()
    {
        lull.onWork(() -> calls.add("driver"));
        strategy.idle(1);
        assertEquals(List.of(), calls);
        beginLull();

        strategy.idle(1);

        assertEquals(List.of("disarm", "driver"), calls);
    }

    @Test
    void shouldKeepTheLullForKeepAlivesButNotForMoreWork()
    {
        beginLull();
        for (int i = 0; i < 2 * LULL_ENDING_WORK; i++)
        {
            nowNs += DoorbellIdleStrategy.MIN_WAKE_INTERVAL_NS;
            strategy.idle(1);
            idle(YIELDS_AFTER_WORK + 1);
            assertTrue(lull.isOn());
        }

        strategy.idle(LULL_ENDING_WORK);

        assertFalse(lull.isOn());
    }

    @Test
    void shouldPrepareForTheNextMessageOnlyBetweenTheLongSleepsOfALull()
    {
        beginLull();
        assertTrue(preparations > 0);
        preparations = 0;

        message();
        idle(YIELDS_AFTER_WORK + 10);

        assertEquals(0, preparations);
    }

    @Override
    public boolean tryArm()
    {
        calls.add("arm");
        return canArm;
    }

    @Override
    public boolean await(final long timeoutNs)
    {
        calls.add(timeoutNs / 1_000_000 + " ms");
        return false;
    }

    @Override
    public void disarm()
    {
        calls.add("disarm");
    }

    @Override
    public void park(final long durationNs)
    {
        calls.add("park " + durationNs);
    }

    private void beginLull()
    {
        nowNs += LULL_SILENCE_NS;
        idle(YIELDS_AFTER_WORK + 10);
        assertTrue(lull.isOn());
        calls.clear();
    }

    private void message()
    {
        position += 100;
        strategy.idle(1);
    }

    private void idle(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            strategy.idle(0);
        }
    }
}
