/**
 * Sessions with brokers: finding a broker, the handshake, frame sequences, keep-alives, reconnecting. Not meant for
 * applications.
 */
@Internal
package io.perigee.client.session;

import io.perigee.client.annotation.Internal;
