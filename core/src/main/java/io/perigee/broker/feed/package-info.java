/**
 * Feeds: publishers with a name, whose epoch and last position the broker keeps.
 */
package io.perigee.broker.feed;
