/**
 * Consumer groups: their table, their members, the owners and offsets of their queues, and the requests about these.
 */
package io.perigee.broker.group;
