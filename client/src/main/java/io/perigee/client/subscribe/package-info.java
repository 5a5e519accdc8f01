/**
 * How a subscriber works: a session for requests and commits, a session for messages. Not meant for applications.
 */
@Internal
package io.perigee.client.subscribe;

import io.perigee.client.annotation.Internal;
