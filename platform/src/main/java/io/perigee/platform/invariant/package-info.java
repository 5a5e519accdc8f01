/**
 * Checks of facts and state transitions that only a bug in this process can break.
 */
package io.perigee.platform.invariant;
