/**
 * The key index: positions of the messages of a key. And the files of the timer index. Both derive from the log.
 */
package io.perigee.journal.index;
