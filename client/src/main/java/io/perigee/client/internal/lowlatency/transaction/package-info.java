/** Ends transactions and answers their checks. Half messages go through a publisher. */
package io.perigee.client.internal.lowlatency.transaction;
