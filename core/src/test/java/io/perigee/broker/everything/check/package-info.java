/** The history of a run, and its rules. Safety is judged at each event; debts must be paid after the faults end. */
package io.perigee.broker.everything.check;
