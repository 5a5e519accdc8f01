/**
 * Types that the API and both groups of its machinery use.
 */
package io.perigee.client.internal.shared;
