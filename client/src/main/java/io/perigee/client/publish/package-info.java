/**
 * How a publisher works. Not meant for applications.
 */
@Internal
package io.perigee.client.publish;

import io.perigee.client.annotation.Internal;
