/**
 * Selects messages by key and by tag, once for all subscribers. Nothing is stored. Owned by the delivery agent.
 * <pre>
 *   new message ─► Router ─► TopicIndex ─► Watcher ─► SessionList ─► Selection ─► Matches
 *                            all patterns  a pattern  keys or tags   of one pull  its next messages
 *                            of a topic    of a list  of a client
 * </pre>
 * The matches only save work. Outside the offsets that they cover, a pull looks each message up in its own lists.
 */
package io.perigee.broker.watch;
