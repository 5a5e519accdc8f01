/**
 * Places the threads of a broker or client process on cores. Linux only.
 */
package io.perigee.transport.thread;
