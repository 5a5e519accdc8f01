package io.perigee.transport.aeron.driver;

import java.lang.reflect.Field;

/** Makes a member of Aeron missing until it is closed, as if a new version had renamed it. */
public final class MissingMember implements AutoCloseable
{
    private final Field nameField = AeronMember.class.getDeclaredField("memberName");
    private final AeronMember member;
    private final Object name;

    public MissingMember(final AeronMember member) throws ReflectiveOperationException
    {
        this.member = member;
        nameField.setAccessible(true);
        name = nameField.get(member);
        nameField.set(member, "renamed");
    }

    public AeronMember member()
    {
        return member;
    }

    @Override
    public void close() throws IllegalAccessException
    {
        nameField.set(member, name);
    }
}
