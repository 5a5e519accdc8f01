/**
 * Gives the compiler access to classes of lz4-java that are not public. Left out of the jar.
 */
package net.jpountz.lz4;
