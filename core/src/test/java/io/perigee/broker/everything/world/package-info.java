/** The processes of a run, and the observer that reports their logs to the checker. */
package io.perigee.broker.everything.world;
