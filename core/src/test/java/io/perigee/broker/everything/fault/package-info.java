/** Faults and operations. Each stays within the documented limits, and tells the checker what it may destroy. */
package io.perigee.broker.everything.fault;
