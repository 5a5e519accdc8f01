/**
 * Types that the API and all parts of its machinery share. Nothing in or below this package is API: it may change
 * in any version.
 */
package io.perigee.client.internal;
