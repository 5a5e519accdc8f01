/**
 * Annotations that describe the API.
 */
package io.perigee.client.annotation;
