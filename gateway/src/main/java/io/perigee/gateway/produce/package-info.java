/**
 * Serves producers: sends, recalls, transactions, requests and replies.
 */
package io.perigee.gateway.produce;
