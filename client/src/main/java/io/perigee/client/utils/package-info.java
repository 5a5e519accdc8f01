/**
 * Makes replies.
 */
package io.perigee.client.utils;
