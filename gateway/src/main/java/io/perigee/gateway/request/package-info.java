/**
 * The way from a command to its handler, with the check of the caller's rights.
 */
package io.perigee.gateway.request;
