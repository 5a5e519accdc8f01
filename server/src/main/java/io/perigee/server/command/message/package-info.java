/**
 * How commands publish, consume and replay messages.
 */
package io.perigee.server.command.message;
