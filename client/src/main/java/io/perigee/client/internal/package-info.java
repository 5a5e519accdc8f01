/**
 * The machinery of the client. Nothing below this package is API: it may change in any version.
 * <ul>
 * <li>{@code lowlatency} implements the interfaces of {@code io.perigee.client}, and writes and reads all frames.</li>
 * <li>{@code classic} implements RocketMQ's producers and consumers as users of those interfaces.</li>
 * <li>{@code shared} has what both need, and depends on neither.</li>
 * </ul>
 */
package io.perigee.client.internal;
