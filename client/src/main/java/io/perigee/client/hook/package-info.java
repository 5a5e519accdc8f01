/** Hooks, with which an application runs its own code before and after each send and each call of a listener. */
package io.perigee.client.hook;
