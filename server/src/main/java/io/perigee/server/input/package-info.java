/**
 * Reads HOCON and properties as people write them and editors save them.
 */
package io.perigee.server.input;
