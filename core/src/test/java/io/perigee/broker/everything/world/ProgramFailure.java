package io.perigee.broker.everything.world;

/** An exception that a simulated program throws on purpose. */
public final class ProgramFailure extends RuntimeException
{
    private static final long serialVersionUID = 1;

    public ProgramFailure()
    {
        super("the program fails", null, false, false);
    }
}
