package io.perigee.transport.aeron.doorbell;

/** A doorbell without a pipe or selector, which only notes a wake-up. */
final class SilentDoorbell extends WiredDoorbell
{
    boolean isWoken;

    SilentDoorbell()
    {
        super(() -> false);
    }

    @Override
    public void wakeUp()
    {
        isWoken = true;
    }

    @Override
    void drain(final Wire[] all)
    {
    }

    @Override
    boolean tryPrepare(final boolean isArmedAlready)
    {
        return true;
    }

    @Override
    void listenTo(final Wire wire)
    {
    }
}
