/**
 * Lets polling threads sleep during a silence, and wakes them.
 */
package io.perigee.platform.idle;
