/**
 * The form of replies, and their reader, for both APIs.
 */
package io.perigee.client.internal.shared.reply;
