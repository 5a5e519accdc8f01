/**
 * The patterns of watch lists and their matcher, which clients and brokers share.
 */
package io.perigee.protocol.watch;
