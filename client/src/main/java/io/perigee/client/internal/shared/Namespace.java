package io.perigee.client.internal.shared;

import io.perigee.client.ClientContext;
import io.perigee.protocol.TransactionOutcome;
import io.perigee.protocol.access.SystemTopics;

import java.util.List;

/**
 * Translates between the names of topics and groups that a client uses, and those at the brokers, which are
 * {@code NAMESPACE%NAME}. Only the frames have the latter.
 *
 * @param name empty for none.
 */
public record Namespace(String name)
{
    /** Leaves all names as they are. */
    public static final Namespace NONE = new Namespace("");
    /** Ends the namespace in a name. */
    public static final String SEPARATOR = "%";

    /** The name of a group follows them. */
    private static final List<String> GROUP_TOPIC_PREFIXES = List.of("%RETRY%", "%DLQ%");
    /** All namespaces share the topics that start with them. */
    private static final List<String> SYSTEM_PREFIXES =
        List.of("%REPLY%", SystemTopics.FEEDS, "RMQ_SYS_", "rmq_sys_", TransactionOutcome.GIVEN_UP_TOPIC);

    public static Namespace of(final ClientContext context)
    {
        return new Namespace(context.get(ClientContext.NAMESPACE));
    }

    /** The name at the brokers. An empty name, and one that has the namespace already, stay as they are. */
    public String qualify(final String resource)
    {
        if (name.isEmpty() || resource.isEmpty() || SYSTEM_PREFIXES.stream().anyMatch(resource::startsWith))
        {
            return resource;
        }
        final int start = start(resource);
        return resource.startsWith(name + SEPARATOR, start) ?
            resource : resource.substring(0, start) + name + SEPARATOR + resource.substring(start);
    }

    /** The name for the application. That of another namespace stays as it is. */
    public String strip(final String resource)
    {
        if (name.isEmpty())
        {
            return resource;
        }
        final int start = start(resource);
        return resource.startsWith(name + SEPARATOR, start) ?
            resource.substring(0, start) + resource.substring(start + name.length() + SEPARATOR.length()) : resource;
    }

    private static int start(final String resource)
    {
        return GROUP_TOPIC_PREFIXES.stream().filter(resource::startsWith).mapToInt(String::length).sum();
    }
}
