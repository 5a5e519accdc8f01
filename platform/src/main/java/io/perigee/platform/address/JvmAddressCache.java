package io.perigee.platform.address;

import org.agrona.UnsafeApi;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.InetAddress;
import java.security.Security;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentMap;

/**
 * The JVM keeps an address for 30 s and an unknown name for 10 s, which is longer than a server takes to restart at
 * another address. Java has no lookup that bypasses this cache, and its settings apply to the whole application, so
 * single entries are removed from it instead. Thread-safe.
 */
final class JvmAddressCache
{
    private static final Map<?, ?> ENTRIES = findEntries(InetAddress.class);

    private JvmAddressCache()
    {
    }

    /** Make the next lookup of a host reach the name service, unless the application has set a lifetime. */
    static void evict(final String host)
    {
        if (null == Security.getProperty("networkaddress.cache.ttl") &&
            null == System.getProperty("sun.net.inetaddr.ttl"))
        {
            ENTRIES.remove(host);
        }
    }

    /** An empty map on a JVM with other internals, whose cache then stays in effect. */
    static Map<?, ?> findEntries(final Class<?> owner)
    {
        try
        {
            // The field is null until its class is initialized.
            final Field field = Class.forName(owner.getName()).getDeclaredField("cache");
            if (!Modifier.isStatic(field.getModifiers()) || ConcurrentMap.class != field.getType())
            {
                return Collections.emptyMap();
            }
            return (ConcurrentMap<?, ?>)UnsafeApi.getReference(
                UnsafeApi.staticFieldBase(field), UnsafeApi.staticFieldOffset(field));
        }
        catch (final ReflectiveOperationException | SecurityException | LinkageError ignore)
        {
            return Collections.emptyMap();
        }
    }
}
