/**
 * A load with every kind of message, whose history is checked in bounded memory.
 */
package io.perigee.faultlab.mixed;
