package io.perigee.client;

/**
 * Whether a {@link Subscriber} reads the broker's log {@linkplain Subscription#directRead(boolean) directly} from
 * shared memory, and if not, why. In every state but {@link #ACTIVE} the broker sends the messages instead.
 */
public enum DirectReadState
{
    OFF("the subscription has turned direct read off, or reads in log order"),
    CONNECTING("the subscriber is connecting"),
    ACTIVE("messages are read from the broker's window"),
    READY("the broker sends the next message, and those that follow it are read from its window"),
    BEHIND("the broker sends the messages of a queue until the subscriber has caught up"),
    OTHER_HOST("the broker runs on another host, or the link has TLS"),
    /** Does not occur, like the next state: a broker of another protocol refuses the session. */
    OLD_BROKER("the broker is too old: upgrade it"),
    NEWER_RECORDS("the broker may write records that this client cannot read: upgrade the client"),
    NO_ACCESS("the file 'window' in the broker's data directory cannot be mapped: run the subscriber as the broker's " +
        "user, with that directory under the same path"),
    NOT_OFFERED("the window is only for a subscriber in shared memory that polls often and takes a large share of a " +
        "busy log, unless the subscription asks for direct read");

    private final String description;

    DirectReadState(final String description)
    {
        this.description = description;
    }

    /**
     * Whether the subscriber has memory-mapped the newest part of the broker's log. If so, it reads messages directly
     * from that memory whenever they arrive steadily and it is not lagging.
     */
    public boolean isAvailable()
    {
        return ACTIVE == this || READY == this || BEHIND == this;
    }

    /**
     * A one-sentence explanation of why the subscriber does or does not read the broker's log directly, including how
     * to fix the cause if that is possible.
     */
    public String description()
    {
        return description;
    }
}
