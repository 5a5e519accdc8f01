/**
 * Transactions: a half message waits in the log until a producer of its group commits it or rolls it back.
 * <pre>
 *   record                      producerId   queueOffset   other fields
 *   HALF                        its own      id            the message, with the group among its properties
 *   HALF, moved to the end      -2           id            the same
 *   MESSAGE, which ends it      -2           its own       producerSequence: id; producerEpoch: outcome
 *   TRANSACTION_END                          id            userFlag: outcome
 * </pre>
 * One record both ends a transaction and delivers its message, so no crash or cut can come in between.
 */
package io.perigee.broker.transaction;
