/**
 * Creates the threads that applications share, and places threads on cores, which needs Linux.
 */
package io.perigee.platform.thread;
