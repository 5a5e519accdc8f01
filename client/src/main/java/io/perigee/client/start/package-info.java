/**
 * The start of a consumer group, as the subscribers of one member share it. Not meant for applications.
 */
@Internal
package io.perigee.client.start;

import io.perigee.client.annotation.Internal;
