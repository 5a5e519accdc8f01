/**
 * Reads data directories of the formats 1 and 2, and upgrades them. No other package has code for these formats, and
 * only the start of a broker and the command line use this one.
 * <pre>
 *   check names, identity, end of the log, space        nothing is written
 *   convert into unfinished-upgrade/, verify, force     the old files are only read; a restart begins again
 *   rename the new identity over the old one            the directory has the new format
 *   delete the old files, move the new ones             a restart continues
 * </pre>
 */
package io.perigee.journal.upgrade;
