/**
 * How an admin works.
 */
package io.perigee.client.internal.admin;
