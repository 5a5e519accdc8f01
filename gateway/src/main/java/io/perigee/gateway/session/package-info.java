/**
 * The Perigee sessions that all consumers of a broker share: one for groups and offsets, and one for the pulls of each
 * SQL filter. Nothing here blocks: futures complete on the thread that polls.
 */
package io.perigee.gateway.session;
