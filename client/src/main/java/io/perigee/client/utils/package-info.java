/**
 * Utilities that create the reply messages for requests.
 */
package io.perigee.client.utils;
