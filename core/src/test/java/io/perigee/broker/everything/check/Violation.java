package io.perigee.broker.everything.check;

/** A broken guarantee. */
public record Violation(Verdict verdict, String detail)
{
    @Override
    public String toString()
    {
        return verdict + ": " + detail;
    }
}
