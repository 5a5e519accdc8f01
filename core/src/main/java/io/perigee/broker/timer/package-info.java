/**
 * Delayed messages. Each waits in the log as a <i>timer</i>, and timers are delivered in the strict order of their
 * keys. So one key, the cursor, separates the delivered ones from those that wait.
 * <pre>
 *   sequencer      TimerCoordinator ──► TimerQueue: the next seconds, in memory      TimerMover: for retention
 *                         │ appends          ▲ TimerLoad                                  ▲ TimerMove
 *                         ▼                  │                                            │
 *   housekeeping       the log ────────► TimerIndex: all timers, in files ◄──────── TimerLoader
 * </pre>
 */
package io.perigee.broker.timer;
