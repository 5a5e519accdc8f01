/**
 * The files of a log that copies another one: its role, its first copy, and the repair of its damage.
 */
package io.perigee.journal.replica;
