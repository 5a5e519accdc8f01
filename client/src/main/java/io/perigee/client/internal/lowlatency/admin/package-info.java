/**
 * How an admin works.
 */
package io.perigee.client.internal.lowlatency.admin;
