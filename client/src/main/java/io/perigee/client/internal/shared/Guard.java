package io.perigee.client.internal.shared;

import java.util.function.Supplier;

/** Gives one thread at a time the use of a shared object. */
public interface Guard
{
    /** For an object that belongs to one thread. */
    Guard NONE = Supplier::get;

    <T> T run(Supplier<T> step);
}
