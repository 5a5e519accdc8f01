/**
 * The last value of each key, for topics that keep them. The values are copies of messages, so retention does not
 * affect them. Three agents follow the log for them:
 * <pre>
 *   sequencer      LastValueKeys    hashes of the keys at the append position, to reject one key too many
 *   delivery       LastValueTable   values at the dispatch position, which the dispatcher sends through LastValueFeed
 *   housekeeping   LastValueTable   values at the position of the next snapshot
 * </pre>
 */
package io.perigee.broker.lastvalue;
