/**
 * The role of a member of a Raft group: its sequencer, its peers, its votes, and the requests about the group.
 */
package io.perigee.broker.member;
