/**
 * The journal: a log of records on files, and what is derived from it. This package holds its settings
 * and the rule of names; the others:
 * <pre>
 *          upgrade               old formats
 *             │
 *          inspect               offline tools
 *             │
 *      ┌──────┴──────┐
 *    queue         index         derived from the log
 *      └──────┬──────┘
 *            log
 *             │
 *        checkpoint              where recovery starts
 *             │
 *      ┌──────┴──────┐
 *   storage        record        files; the layout of a record
 * </pre>
 * {@link io.perigee.journal.log.CommitLog} is opened once and hands out its parts, each owned by one agent:
 * {@link io.perigee.journal.log.LogAppender} by the sequencer, a {@link io.perigee.journal.log.LogReader} by each
 * reading agent, {@link io.perigee.journal.log.LogFlusher} by the flusher,
 * {@link io.perigee.journal.log.LogPreparer} by the preparer.
 * <p>
 * The appender stores records in the {@link io.perigee.journal.log.TailWindow}, one mapped file that is reused; the
 * flusher writes them from there to the segments and forces these.
 * <p>
 * Invariants: a record never spans two segments; the appender stores only what has its space in a zero-filled segment,
 * and overwrites only what was written to one; a published record never changes; a consume queue's entry is published
 * by the queue's max offset alone.
 */
package io.perigee.journal;
