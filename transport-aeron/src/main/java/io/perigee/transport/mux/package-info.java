/**
 * Many links over one. A link of the transport costs megabytes of memory, so the clients of a process share one for
 * each broker and lane: the trunk. Their own links are its branches. A branch has its own window, and the reader of a
 * trunk sets frames aside that their branch does not take, so a stuck branch never delays another one.
 */
package io.perigee.transport.mux;
