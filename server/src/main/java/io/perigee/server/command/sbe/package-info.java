/** Decodes bodies by the SBE schemas of the user, for the console and for {@code sub}. */
package io.perigee.server.command.sbe;
