/**
 * Child processes and waits, for Perigee's own tests, measurements and fault experiments. Not part of the API.
 */
package io.perigee.process;
