/** Steps of the build. */
package io.perigee.protocol;
