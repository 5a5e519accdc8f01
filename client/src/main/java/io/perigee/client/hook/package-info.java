/**
 * Code of the application that runs around each send and each call of a listener.
 */
package io.perigee.client.hook;
